import { Chart, recent } from './chart.js';
import { follow } from './feed.js';
import { Findings } from './findings.js';
import { Overview } from './overview.js';
import { Picture } from './picture.js';
import { Table } from './table.js';
import { count, create, setText, timeOf, whole } from './text.js';

const EVENTS_MAX = 50;

const find = id => document.getElementById(id);
const exact = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

const picture = new Picture(find('picture'));
const findings = new Findings(find('findings'));
const overview = new Overview(showState);
const table = new Table(find('servers'), [
  ['Server', server => server.id, { note: server => server.address }],
  ['Role', roleOf],
  ['Lag', server => server.lag, { isNumber: true }],
  ['Disk', server => server.silentSeconds === null ? server.disk : 'unknown'],
  ['Term', server => server.term, { isNumber: true }],
  ['Last entry', server => server.lastIndex, { isNumber: true }],
  ['Committed', server => server.commitIndex, { isNumber: true }],
  ['Applied', server => server.appliedIndex, { isNumber: true }],
  ['Snapshot', server => server.role ? server.snapshotIndex || 'none' : null, { isNumber: true }],
  ['Clients', server => server.silentSeconds === null ? server.clients : null, { isNumber: true }],
  ['Version', server => server.version],
]);
const charts = [
  [new Chart(find('commits'), whole), sample => sample.commits],
  [new Chart(find('duration'), exact), sample => sample.commitMilliseconds],
  [new Chart(find('clients'), whole), sample => sample.clients],
];
let load = [];
let cluster = null;   // The last picture.
const shownChanges = new Set();

follow(showPicture, disconnected);

function disconnected(why) {
  document.body.classList.add('disconnected');
  find('summary').className = 'bad';
  setText(find('summary'), why);
  showTitle('bad');
}

function showTitle(level) {
  document.title = `${level === 'bad' || level === 'warning' ? '⚠ ' : ''}${cluster ? `${cluster.name} – ` : ''}RaftAkka`;
}

function showPicture(latest, history) {
  cluster = latest;
  document.body.classList.remove('disconnected');
  setText(find('cluster'), cluster.name);
  setText(find('observer'), cluster.observer ? `as ${cluster.observer} sees it` : '');
  showGroups(cluster);
  showState();
  picture.draw(cluster);
  table.draw(cluster.servers, server => server.silentSeconds !== null ? 'silent' : server.id === cluster.leader ? 'leader' : '');
  for (const section of document.querySelectorAll('.local')) section.hidden = !cluster.local;
  if (cluster.local) showLocal(cluster.local);
  showChanges(history.changes);
  drawCharts(history.load);

  // Only servers that collect metrics measure it.
  find('duration').hidden = !cluster.observer && load.every(sample => sample.commitMilliseconds === null);
}

// The links stay the same elements, so they keep the keyboard's focus.
function showGroups({ groups = [] }) {
  const links = find('groups');
  const asked = new URLSearchParams(location.search).get('group');
  const shown = Math.max(groups.findIndex(({ title }) => title === asked), 0);
  links.hidden = groups.length === 0;
  groups.forEach(({ title, group, leader, hasQuorum }, at) => {
    const link = links.children[at] ?? links.appendChild(document.createElement('a'));
    const state = !hasQuorum ? 'no quorum' : leader ? `${leader} leads` : 'no leader';
    link.href = `?group=${encodeURIComponent(title)}${location.hash}`;
    link.className = hasQuorum === null || (hasQuorum && leader) ? '' : 'bad';
    link.setAttribute('aria-current', at === shown ? 'page' : 'false');
    const name = group === title ? title : `${title} (group ${group})`;
    setText(link, hasQuorum === null ? name : `${name}: ${state}`);
  });
}

// The first screen: the headline, the problems of all groups and of the application, and the tiles.
function showState() {
  const isCurrent = !document.body.classList.contains('disconnected');
  const groups = !cluster ? [] : cluster.groups.length > 0 ? cluster.groups : [cluster];
  const outages = overview.isShown ? groups.filter(group => group.hasQuorum === false) : [];
  const all = [...groups.flatMap(group => group.findings), ...isCurrent ? overview.findings : overview.lastFindings];
  const listed = outages.length > 0 ? withOutage(all, outages) : all;
  const problems = findings.draw(listed);
  overview.lookup.setFindings(listed);
  overview.showTiles(groups[0], all.some(({ key }) => key === 'backup'));
  find('raft').hidden = !cluster || (!overview.isShown && cluster.groups.length === 0);
  if (!cluster || !isCurrent) return;

  const [sentence, ofServers] = summaryOf(cluster);
  const level = ofServers === 'bad' || outages.length > 0 ? 'bad' : problems > 0 ? 'warning' : ofServers;
  const verdict = problems > 0 ? `${count(problems, 'problem needs', 'problems need')} attention.`
    : ofServers === 'bad' || ofServers === 'warning' ? sentence
      : 'No problems.';

  // A verdict before the first overview could be wrong.
  find('summary').className = overview.isAwaited ? '' : overview.isShown && level === '' ? 'good' : level;
  setText(find('summary'), overview.isShown ? verdict : overview.isAwaited ? 'Looking for problems …' : sentence);
  setText(find('group-summary'), overview.isShown ? sentence : '');
  showTitle(level);
}

// Without a quorum, handlers, views and checks all wait for it. So only the servers keep their own entries.
function withOutage(all, groups) {
  const { own = [], others = [] } = Object.groupBy(all, ({ key }) => /^(silent|server)\/|^(backup|overview)$/.test(key) ? 'own' : 'others');
  const outage = {
    key: 'quorum',
    title: `No quorum of the ${groups.map(({ title }) => title || 'journal').join(' or the ')} answers`,
    text: 'Too few servers run, or they cannot be reached from here. Without a quorum, nothing can be read or written.'
      + (others.length > 0 ? ' The details have other reports, which may only be its effects.' : ''),
    details: others.map(({ title, text }) => `${title}. ${text}`).join('\n\n'),
  };
  return [outage, ...own];
}

// The sentence about one group, and its colour. A single server has no failure to spare by design, so it gets none.
function summaryOf({ observer, leader, term, hasQuorum, servers, failuresTolerated: failures }) {
  const answering = servers.filter(server => server.silentSeconds === null).length;
  const facts = `${answering} of ${servers.length} servers answer`
    + (failures === null ? '' : `. The cluster can take ${failures || 'no'} more failure${failures === 1 ? '' : 's'}`);
  const outage = observer ? 'This server reaches no quorum: the cluster is down, or this server is cut off'
    : 'No quorum answers: the cluster is down, or cannot be reached from here';
  if (servers.some(server => server.id === leader && server.silentSeconds !== null))
    return [`The others follow ${leader} in term ${term}, but it cannot be reached from here. ${facts}.`, 'bad'];
  if (!hasQuorum) return [`${outage}. ${facts}.`, 'bad'];
  if (!leader) return [`The servers elect a leader. ${facts}.`, 'bad'];

  const level = servers.length === 1 ? '' : failures === 0 || answering < servers.length ? 'warning' : 'good';
  return [`${leader} leads in term ${term}. ${facts}.`, level];
}

function roleOf({ role, member, silentSeconds, healing, snapshotPercent, isSpare, isAsked }) {
  if (!isAsked) return 'not asked';
  if (healing && silentSeconds === null) return `healing: ${healing}${snapshotPercent === null ? '' : `, ${snapshotPercent} %`}`;
  if (isSpare) member = 'spare';
  if (member !== 'voter') return silentSeconds === null ? member : `${member}, silent`;
  return silentSeconds === null ? role : role ? `silent, was ${role}` : 'silent';
}

function showLocal({ revision, keys, bytes, leases, watches, hosts }) {
  showNumbers(find('store'), Object.entries({ Revision: revision, Keys: keys, Bytes: bytes, Leases: leases, 'Waiting watches': watches }));
  showNumbers(find('hosts'), hosts.map(({ host, clients }) => [host, clients]));
  find('no-hosts').hidden = hosts.length > 0;
}

function showNumbers(list, numbers) {
  while (list.childElementCount > numbers.length) list.lastElementChild.remove();
  while (list.childElementCount < numbers.length)
    list.appendChild(document.createElement('div')).append(document.createElement('dt'), document.createElement('dd'));
  numbers.forEach(([name, number], at) => {
    setText(list.children[at].firstChild, name);
    setText(list.children[at].lastChild, whole.format(number));
  });
}

// Only new changes are added, because a screen reader announces each addition.
function showChanges(changes) {
  const list = find('events');
  const keyOf = ({ at, text }) => `${at} ${text}`;
  for (const { at, text, isProblem } of changes.filter(change => !shownChanges.has(keyOf(change))))
    list.prepend(create('li', { className: isProblem ? 'problem' : '' }, timeOf(at), ` ${text}`));
  for (const change of changes) shownChanges.add(keyOf(change));   // The next poll may reach another instance.
  while (list.childElementCount > EVENTS_MAX) list.lastElementChild.remove();
  find('no-events').hidden = list.childElementCount > 0;
}

// The server repeats some samples.
function drawCharts(samples) {
  const all = [...load, ...samples.map(sample => ({ ...sample, at: Date.parse(sample.at) }))];
  if (all.length > 0) load = recent([...new Map(all.map(sample => [sample.at, sample])).values()]);
  for (const [chart, valueOf] of charts) chart.draw(load.map(sample => ({ at: sample.at, value: valueOf(sample) })));
}
