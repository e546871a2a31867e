import { ask } from './ask.js';
import { Lookup } from './lookup.js';
import { Table } from './table.js';
import { create, duration, setText, whole } from './text.js';

const INTERVAL = 2_000;
const TIMEOUT = 15_000;

const find = id => document.getElementById(id);
const levelOf = ({ state }) => ['ready', 'current'].includes(state) ? 'good' : ['behind', 'building'].includes(state) ? '' : 'warning';

/** The panels of a journal and of its application. Only an open page asks for them. */
export class Overview {
  #onChange;
  #last = null;
  #failure = null;
  lookup = new Lookup();
  #instances = new Table(find('instances'), [
    ['Instance', instance => instance.name, { note: instance => instance.isSelf ? 'serves this page' : '' }],
    ['State', instance => instance.state, { level: levelOf }],
    ['Version', instance => instance.version],
    ['Akka address', instance => instance.address],
  ]);
  #projections = new Table(find('projections'), [
    ['Projection', projection => projection.name],
    ['State', projection => projection.state, { level: levelOf }],
    ['Lag', projection => duration(projection.lagSeconds), { isNumber: true }],
    ['Offset', projection => projection.offset, { isNumber: true }],
    ['Skipped events', projection => projection.skipped, { isNumber: true }],
  ]);
  #views = new Table(find('views'), [
    ['View', view => view.name, { note: view => view.instance }],
    ['State', view => view.state, { level: levelOf }],
    ['Lag', view => view.state === 'silent' || view.lagSeconds === null ? null : duration(view.lagSeconds), { isNumber: true }],
    ['Offset', view => view.offset, { isNumber: true }],
    ['Skipped events', view => view.skipped, { isNumber: true }],
    ['Reported', view => `${duration(view.ageSeconds)} ago`, { isNumber: true }],
  ]);

  /** Whether the server has yet to say if it has these panels. */
  isAwaited = true;

  constructor(onChange) {
    this.#onChange = onChange;
    this.#poll();
  }

  get isShown() {
    return this.#last !== null || this.#failure !== null;
  }

  get findings() {
    return [...this.#failure ? [this.#failure] : [], ...this.lastFindings];
  }

  /** Those of the last answer, for a page that already says that its server does not answer. */
  get lastFindings() {
    return this.#last?.findings ?? [];
  }

  /** @param group the journal's group, which knows its backups; undefined before the first picture */
  showTiles(group, hasBackupProblem) {
    const backup = backupTile(group?.backup, hasBackupProblem);
    const tiles = !this.#last && !group?.backup?.hasTarget ? [] : [...this.#last ? tilesOf(this.#last) : [], backup];
    const list = find('tiles');
    list.hidden = tiles.length === 0;
    while (list.childElementCount > tiles.length) list.lastElementChild.remove();
    tiles.forEach(([title, value, level = '', note = ''], at) => {
      const parts = (list.children[at] ?? list.appendChild(create('div', {}, create('dt'), create('dd'), create('dd')))).children;
      [title, value, note].forEach((text, part) => setText(parts[part], text));
      parts[1].className = level;
    });
  }

  async #poll() {
    let exists = true;
    try {
      const answer = await ask('overview', AbortSignal.timeout(TIMEOUT));
      if (!answer.ok) throw new Error(`it has answered with status ${answer.status}`);

      exists = answer.status !== 204;
      if (exists) this.#show(await answer.json());
      this.#failure = null;
    } catch (error) {
      const text = `The page has asked its server in vain: ${error.message}. What you see may be outdated.`;
      this.#failure = { key: 'overview', title: 'The list of problems is not current', text };
    }

    for (const id of ['tiles', 'instances', 'projections', 'views']) find(id).classList.toggle('outdated', this.#failure !== null);
    this.isAwaited = false;
    this.#onChange();
    if (exists) setTimeout(() => this.#poll(), INTERVAL);
  }

  #show(overview) {
    this.#last = overview;
    this.lookup.offer(overview);
    setText(find('limits'), overview.journal?.limits.join(' ') ?? '');
    const panels = [
      ['instances', this.#instances, overview.instances],
      ['projections', this.#projections, overview.journal?.projections],
      ['views', this.#views, overview.journal?.views.map(view => corrected(view, overview))],
    ];
    for (const [id, table, rows] of panels) {
      find(id).hidden = !rows?.length;
      table.draw(rows ?? [], row => row.state === 'silent' ? 'silent' : '');
    }
  }
}

// The journal still has the last good report of a view whose instance is dead, or which cannot run.
function corrected(view, { instances = [], findings }) {
  if (instances.some(({ name, state }) => name === view.instance && ['missing', 'no answer'].includes(state)))
    return { ...view, state: 'silent' };

  const hasProblem = findings.some(({ key, instances }) => key === `view/${view.name}` && instances.includes(view.instance));
  return view.state === 'current' && hasProblem ? { ...view, state: 'has a problem', lagSeconds: null, offset: null } : view;
}

// Each tile is a title, a value, a colour and a note.
function* tilesOf({ instances, journal, findings }) {
  if (instances) {
    const { ready = [], ...others } = Object.groupBy(instances, ({ state }) => state);
    const note = Object.entries(others).map(([state, same]) => `${state}: ${same.length}`).join(', ');
    yield ['Instances', `${ready.length} of ${instances.length} ready`, note ? 'warning' : '', note];
  }

  if (!journal) {
    yield ['Journal', 'no answer', 'warning'];
    return;
  }

  const { isPaused, failing, parked, overdue, isOverdueExact } = journal;
  const messages = [
    isPaused && 'paused',
    failing > 0 && `${whole.format(failing)} failing`,
    parked > 0 && `${whole.format(parked)} parked`,
    overdue > 0 && `${isOverdueExact ? '' : 'at least '}${whole.format(overdue)} overdue`,
  ].filter(Boolean).join(', ');
  yield ['Messages, reminders', messages || (isOverdueExact ? 'none overdue' : 'none found overdue'), messages ? 'warning' : ''];

  for (const [title, kind, rows] of [['Projections', 'projection', journal.projections], ['Views', 'view', journal.views]]) {
    const names = [...new Set(rows.map(row => row.name))];
    const stuck = names.filter(name => findings.some(({ key }) => key === `${kind}/${name}`)).length;
    if (stuck > 0) yield [title, `${stuck} of ${names.length}`, 'warning', 'with problems'];
    else if (names.length > 0) yield [title, `${names.length} of ${names.length}`, '', 'without problems'];
  }
}

const backupTile = (backup, hasProblem) => {
  const level = hasProblem ? 'warning' : '';
  if (!backup) return ['Backup', 'unknown', level];
  if (!backup.hasTarget) return ['Backup', 'none', '', 'No backup target is set.'];
  if (backup.ageSeconds === null) return ['Backup', 'none yet', level];

  const note = backup.fullAgeSeconds === null ? '' : `Last full backup: ${duration(backup.fullAgeSeconds)} ago`;
  return ['Backup', `${duration(backup.ageSeconds)} old`, level, note];
};
