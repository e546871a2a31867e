// Opens the live page of an application in headless Chromium while faults are planted, checks it, and saves pictures.
//
//   dotnet build tests/RaftAkka.Cluster.Tests
//   node [--test-name-pattern=PATTERN] tests/campaigns/operations/application-page.mjs
//
// Needs Node.js, and Chromium (on the PATH, or named by CHROMIUM). PICTURES names the folder for the pictures;
// default: page-pictures. Each case has its own instances, which run on loopback.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { after, afterEach, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { startChromium } from './chromium.mjs';
import { openTab } from './tab.mjs';

const built = fileURLToPath(new URL('../../RaftAkka.Cluster.Tests/bin/Release/net11.0/', import.meta.url));
const journalTool = `${built}RaftAkka.Persistence.Server.dll`;

function start(...words) {
  const child = spawn('dotnet', words, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return { child, ended: once(child, 'exit'), next: async () => (await lines.next()).value ?? assert.fail(`${words[0]} has ended`) };
}

const shop = start(`${built}RaftAkka.Cluster.Tests.dll`, 'page');
const browser = startChromium();
const [tools, tabs] = [[], []];
let tab, page, seed;

async function newTab(address) {
  tabs.push(await openTab(browser));
  await tabs.at(-1).open(address);
  return tabs.at(-1);
}

async function startInstances(count) {
  shop.child.stdin.write(`${count}\n`);
  [page, seed] = (await shop.next()).split(' ');
  tab = await newTab(page.slice(0, -1));
  await tab.expect(`${count} of ${count} ready`, 'No problems.');
}

async function openPageOf(...words) {
  tools.push(start(...words));
  await tab.open(await tools.at(-1).next());
}

async function plant(...faults) {
  for (const fault of faults) {
    shop.child.stdin.write(`${fault}\n`);
    assert.equal(await shop.next(), `done: ${fault}`);
  }
}

async function lookUp(name, id, version = '', where = tab) {
  for (const [field, value] of Object.entries({ name, id, version })) await where.fill(`#lookup-${field}`, value);
  await where.evaluate("document.getElementById('lookup-form').requestSubmit()");
}

// The list of problems moves while it changes, so a mouse could miss.
async function activate(selector, words) {
  await tab.focus(selector, words);
  await tab.pressEnter();
}

const expectTitles = pattern => tab.waitFor(async () => pattern.test((await tab.textsOf('#findings h3')).join('|')), `${pattern}`);
const expectEvents = count => tab.waitFor(async () => (await tab.textsOf('#lookup-events > ol > li')).length === count, `${count} events`);

afterEach(async () => {
  for (const one of tabs.splice(0)) await one.close();
  for (const { child, ended } of tools.splice(0)) await Promise.all([child.kill(), ended]);
});

after(async () => {
  await browser.close();
  shop.child.stdin.end();
  await shop.ended;
});

test('Each fault is shown with its reason, and only the application has ids', async () => {
  await startInstances(3);
  await plant('orders');
  await tab.expect('No problems.', ' s old', '3 of 3 servers answer');
  assert.deepEqual(await tab.textsOf('#summary.good'), ['No problems.']);
  await tab.look('application');

  await plant('view', 'message', 'projection', 'handler');
  await tab.expect(
    'The customer "bob" cannot handle the message Receipt from the order "1042"', 'IOException: The mail server has refused bob@example.com',
    "The projection 'sales' is failing", 'No such product: tea-green-500.', "The view 'orders'", 'It cannot run',
    "A handler of 'customer' hangs", 'The instance is not ready.', '2 of 3 ready', '4 problems need attention.');
  await activate('#findings li:has(a[href*=bob]) summary', 'Details');
  await tab.expect('at RaftAkka.Cluster.Tests.Reporting.ShopCustomer');
  await tab.look('application-faults');
  assert.equal((await tab.textsOf('#views [data-title=State]')).filter(state => state === 'current').length, 2);

  // The problem leads to its aggregate, and the form to any other.
  await activate('#findings a[href*=bob]', 'Look up');
  await tab.expect('The customer "bob" has no events.', 'message from the order "1042", not handled after attempt', 'user: bob');
  await lookUp('order', '1042');
  await tab.expect('version 1', '"Notes": [ "A present." ]', 'reminder "deadline", due', 'message to the customer "bob"', 'OrderPlaced event 1');
  await tab.look('application-lookup');
  await activate('#findings a[href*=cy]', 'Look up');
  await tab.expect('CustomerSummary version 15');
  assert.match((await tab.textsOf('#lookup-problems'))[0], /The handler of Stall at the customer "cy" has run for/);

  // The same markup is an id, a header, a member of a message, and an exception's text.
  await plant('markup');
  await tab.expect('The customer "<img src=x onerror=alert(1)></script>');
  await activate('#findings a[href*=onerror]', 'Look up');
  await tab.expect('user: <img src=x onerror=alert(1)></script>', '"Order": "<img src=x');
  await tab.look('application-markup');

  // The tool has no login.
  await openPageOf(journalTool, 'page', '--seed', seed);
  await tab.expect("The projection 'sales' is failing", "for 'customer' ", 'journal (group raft)');
  await tab.look('tool');
  assert.ok(await tab.evaluate("document.getElementById('lookup').hidden"));
  const status = execFileSync('dotnet', [journalTool, 'status', '--seed', seed, '--timeout', '1m'], { encoding: 'utf8' });
  assert.match(status, /The projection 'sales' is failing[^]*\nposition: \S+\n$/);
  for (const text of [await tab.evaluate('document.documentElement.outerHTML'), status])
    assert.doesNotMatch(text, /bob|order-\d|Exception|tea-green|onerror/);
});

test('A missing instance keeps its row, is one problem, and its view is not current', async () => {
  await startInstances(3);
  await tab.waitFor(async () => `${await tab.textsOf('#views [data-title=State]')}` === 'current,current,current');

  await plant('stop 1');
  await tab.expect('2 of 3 ready', 'missing: 1', "'raftakka-journal member remove", 'can take no more failures');
  await expectTitles(/^The server [\d.-]+ does not answer$/);
  assert.deepEqual(await tab.textsOf('#tiles .warning'), ['2 of 3 ready']);
  assert.deepEqual((await tab.textsOf('#instances [data-title=State]')).sort(), ['missing', 'ready', 'ready']);
  assert.deepEqual(await tab.textsOf('#views .silent [data-title=State]'), ['silent']);
  await tab.look('application-stopped');

  // The page of one group. The dead server is its only problem, and no fault of the leader.
  await openPageOf(`${built}RaftAkka.Tool.dll`, 'page', '--seed', seed, '--cluster', 'shop');
  await tab.expect('member remove', 'can take no more failures', 'no answer', 'Batches per second', 'Changes seen in the cluster', 'First look:');
  await tab.look('one-group');
  assert.equal(await tab.evaluate("document.getElementById('summary').className"), 'warning');
  await expectTitles(/^The server [\d.-]+ does not answer$/);
  assert.deepEqual(await tab.textsOf('#picture .problem'), ['no answer']);
  assert.deepEqual(await tab.textsOf('tr.silent [data-title=Disk]'), ['unknown']);

  // A browser opens at most six connections to one host.
  const address = await tab.evaluate('location.href');
  while (tabs.length < 8) await (await newTab(address)).expect('can take no more failures');
  for (const other of tabs.splice(1)) await other.close();

  // Its Raft server answers before the instance is ready.
  await tab.open(page);
  await tab.expect('2 of 3 ready');
  await tab.evaluate(`new MutationObserver(() => {
    const text = document.body.innerText;
    if (text.includes('No problems.') && !text.includes('3 of 3 ready')) errors.push(text);
  }).observe(document.body, { subtree: true, childList: true }); 0`);
  await plant('start 1');
  await tab.expect('3 of 3 ready', 'No problems.');
  assert.deepEqual(await tab.evaluate('errors'), []);
});

test('An instance that dies without leaving the cluster keeps its row, and its view is not current', async () => {
  await startInstances(3);
  await tab.waitFor(async () => `${await tab.textsOf('#views [data-title=State]')}` === 'current,current,current');

  await plant('crash 1');

  await tab.expect('2 of 3 ready');
  assert.deepEqual(await tab.textsOf('#views .silent [data-title=State]'), ['silent']);
  await expectTitles(/^The server [\d.-]+ does not answer$/);
  await tab.look('application-crashed');
  await tab.expect('2 of 3 ready', 'missing: 1');
});

test('Many failing messages are one entry whose count agrees with its list and the tile', async () => {
  await startInstances(3);

  await plant('messages');
  await tab.expect('26 failing');
  await expectTitles(/^26 messages for 'customer' are failing$/);
  assert.equal(new Set((await tab.textsOf('#findings details pre'))[0].match(/The mailbox \d+ is full/g)).size, 26);
  await lookUp('customer', 'guest-26');
  await tab.waitFor(async () => /The mailbox 26 is full/.test(await tab.textsOf('#lookup-incoming .warning')));
  await tab.look('application-messages');

  await plant('park');
  await expectTitles(/^26 messages for 'customer' are parked$/);
  await tab.expect('26 parked', 'raftakka-journal messages retry --all --class customer --state parked');
});

test('A parked message and a pause each have one entry with a command', async () => {
  await startInstances(1);
  await plant('message');
  await tab.expect('1 failing');

  await plant('park', 'pause');

  await expectTitles(/^The messages and reminders for 'order' are paused\|A message to "customer\/bob" is parked$/);
  await tab.expect('paused, 1 parked', 'mailbox is full');
  assert.match(`${await tab.textsOf('#findings li > div pre')}`, /^raftakka-journal messages resume order,raftakka-journal messages retry customer\/bob /);
  await tab.look('application-parked');
});

test('A broken backup target is one entry, and colours its tile on the first screen', async () => {
  await startInstances(3);

  await plant('backup');

  await tab.waitFor(async () => new Set((await tab.textsOf('#findings details pre'))[0]?.match(/^[\d.-]+:/gm)).size === 3);
  await expectTitles(/^The backups have a problem$/);
  assert.match(`${await tab.textsOf('#tiles .warning')}`, /old|none yet/);
  assert.ok(await tab.evaluate("document.getElementById('tiles').getBoundingClientRect().bottom < innerHeight"));
  await tab.look('application-backup');
});

test('A lost quorum is one entry, which blames no handler', async () => {
  await startInstances(3);
  await plant('handler');
  await tab.expect("A handler of 'customer' hangs");
  await lookUp('customer', 'cy');
  await tab.waitFor(async () => /hangs/.test(await tab.textsOf('#lookup-problems')));

  await plant('stop 1', 'stop 2');

  // The last server keeps its own entry, which could name the cause, such as a doubtful log.
  await expectTitles(/^No quorum of the journal or the leases answers(\|The server [\d.-]+ does not answer){2}(\|The server [\d.-]+ has a problem)?$/);
  await tab.expect('1 of 3 servers answer');
  assert.equal((await tab.textsOf('#lookup-problems')).join(''), '');
  await tab.look('application-no-quorum');
});

test('A long history can be entered at any version, and paged with the keyboard after a failure', async () => {
  await startInstances(1);
  await plant('history');
  await lookUp('order', 'long');
  await tab.expect('version 70', 'event 70,', 'event 51,', '"Note": "🎁"');

  await lookUp('order', 'long', '45');
  await tab.expect('version 45 of 70', 'event 45,', 'event 26,');
  await tab.evaluate('window.realFetch = fetch; fetch = (address, options) => realFetch(address.replace("page=", "page=x"), options); 0');
  await activate('#lookup-events button', 'Show more');
  await tab.expect('The list has no page of that name.');
  await tab.evaluate('fetch = realFetch; 0');
  await tab.pressEnter();
  await expectEvents(40);
  assert.ok(await tab.hasFocus('#lookup-events button'));
  await tab.pressEnter();
  await expectEvents(45);
  assert.ok(await tab.hasFocus('#lookup-events li:nth-child(41) pre'));

  await lookUp('order', 'long', '2');
  await expectEvents(2);
  await tab.look('application-history');

  // The tool checks its options before it reads a file, so only the last time is refused as one.
  const times = await tab.textsOf('#lookup-time time, #lookup-events time, #events time');
  for (const time of times) assert.match(time, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);
  const isRefused = time => spawnSync('dotnet', [journalTool, 'restore', '--to', time], { encoding: 'utf8' }).stderr.includes('invalid time');
  assert.deepEqual([times[1], times[1].slice(0, -1)].map(isRefused), [false, true]);
});

test('Twenty tabs are all current', async () => {
  await startInstances(1);
  while (tabs.length < 20) await (await newTab(page)).expect('No problems.');

  await plant('message');

  for (const one of tabs) await one.expect('1 problem needs attention.', '1 failing', '1 of 1 servers answer');
  await lookUp('order', '1042', '', tabs.at(-1));
  await tabs.at(-1).expect('OrderPlaced event 1');
});

test('A reload keeps the changes, a new class is offered, and old figures are marked', async () => {
  await startInstances(1);
  await tab.expect('First look:');
  const [first] = (await tab.textsOf('#events li')).slice(-1);
  await tab.reload();
  await tab.waitFor(async () => (await tab.textsOf('#events li')).at(-1) === first);

  await tab.expect('Look up an aggregate');
  await tab.evaluate(`window.realFetch = fetch;
    fetch = async (address, options) => address !== 'overview' ? realFetch(address, options)
      : Response.json({ ...await (await realFetch(address)).json(), aggregates: ['customer', 'invoice', 'order'] }); 0`);
  await tab.waitFor(async () => `${await tab.textsOf('#lookup-name option')}` === 'customer,invoice,order');

  await tab.evaluate("fetch = async (address, options) => address === 'overview' ? Response.error() : realFetch(address, options); 0");
  await tab.expect('The list of problems is not current');
  assert.match(`${await tab.textsOf('#tiles.outdated')}`, /1 of 1 ready/);

  // An expired login redirects each request.
  await tab.evaluate('fetch = (_, options) => realFetch(location.pathname.slice(0, -1), options); 0');
  await lookUp('order', '1000');
  await tab.expect('you need to sign in again', 'If you need to sign in again, reload the page.');

  await tab.evaluate('fetch = realFetch; 0');
  await tab.expect('No problems.');
  assert.equal(await tab.evaluate('document.title'), 'shop – RaftAkka');
  await plant('stop 0');
  await tab.expect('This server does not answer.');
  assert.equal(await tab.evaluate('document.title'), '⚠ shop – RaftAkka');
  await tab.look('application-dead');
});
