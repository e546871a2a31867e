import { Chart, recent } from './chart.js';
import { Findings } from './findings.js';
import { Overview } from './overview.js';
import { Picture } from './picture.js';
import { Table } from './table.js';
import { count, setText } from './text.js';

const EVENTS_MAX = 50;
const SILENCE_MAX = 10_000;   // In milliseconds; there is a picture every second.

const find = id => document.getElementById(id);
const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const exact = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const time = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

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

let source;
let watchdog;
connect();

function connect() {
  source = new EventSource(`events${location.search}`);
  source.addEventListener('history', showHistory);
  source.addEventListener('picture', showPicture);
  source.addEventListener('error', () => disconnected(source.readyState === EventSource.CLOSED
    ? 'This server refuses the page: it has too many viewers, you need to sign in again, or a proxy does not reach it. Trying again…'
    : 'This server does not answer. What you see is its last report.'));
  watch();
}

// A machine that loses its power closes no connection.
function watch() {
  clearTimeout(watchdog);
  watchdog = setTimeout(() => {
    disconnected('This server does not answer. What you see is its last report.');
    source.close();
    connect();
  }, SILENCE_MAX);
}

function disconnected(why) {
  document.body.classList.add('disconnected');
  find('summary').className = 'bad';
  setText(find('summary'), why);
}

// Comes once after each connection: what the server has observed before.
function showHistory({ data }) {
  const history = JSON.parse(data);
  const samples = history.load.map(dated);
  load = [...load.filter(sample => samples.length === 0 || sample.at < samples[0].at), ...samples];
  find('events').replaceChildren();
  history.changes.forEach(addEvent);
  drawCharts();
}

function showPicture({ data }) {
  watch();
  cluster = JSON.parse(data);
  document.body.classList.remove('disconnected');
  setText(find('cluster'), cluster.name);
  setText(find('observer'), cluster.observer ? `as ${cluster.observer} sees it` : '');
  showGroups(cluster);
  showState();
  picture.draw(cluster);
  table.draw(cluster.servers, server => server.silentSeconds !== null ? 'silent' : server.id === cluster.leader ? 'leader' : '');
  for (const section of document.querySelectorAll('.local')) section.hidden = !cluster.local;
  if (cluster.local) showLocal(cluster.local);
  cluster.changes.forEach(addEvent);
  if (cluster.load) {
    load.push(dated(cluster.load));
    drawCharts();
  }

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
  const outages = overview.isShown ? groups.filter(group => group.hasQuorum === false).map(outageOf) : [];
  const problems = findings.draw([...outages, ...groups.flatMap(group => group.findings), ...overview.findings]);
  overview.showTiles(groups[0]);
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
  document.title = `${level === 'bad' || level === 'warning' ? '⚠ ' : ''}${cluster.name} – RaftAkka`;
}

function outageOf({ title }) {
  return {
    key: `quorum/${title}`,
    title: `No quorum of the ${title || 'journal'} answers`,
    text: 'Too few of its servers run, or they cannot be reached from here. Without a quorum, nothing can be read or written.',
  };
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

function addEvent({ at, text, isProblem }) {
  const item = document.createElement('li');
  if (isProblem) item.className = 'problem';
  const when = document.createElement('time');
  when.dateTime = at;
  const date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  when.textContent = isToday ? time.format(date) : `${day.format(date)} ${time.format(date)}`;
  item.append(when, ` ${text}`);

  const events = find('events');
  events.prepend(item);
  while (events.childElementCount > EVENTS_MAX) events.lastElementChild.remove();
  find('no-events').hidden = true;
}

function drawCharts() {
  if (load.length > 0) load = recent(load);
  for (const [chart, valueOf] of charts) chart.draw(load.map(sample => ({ at: sample.at, value: valueOf(sample) })));
}

const dated = sample => ({ ...sample, at: Date.parse(sample.at) });
