// Opens the live page of an application in headless Chromium while faults are planted, checks it, and saves pictures.
//
//   dotnet build tests/RaftAkka.Cluster.Tests
//   node tests/campaigns/operations/application-page.mjs     PICTURES names the pictures' folder; default: page-pictures
//
// Needs Node.js, and Chromium (on the PATH, or named by CHROMIUM). The three instances run on loopback.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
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
const tab = await openTab(browser);
const tools = [];

async function openPageOf(...words) {
  tools.push(start(...words));
  await tab.open(await tools.at(-1).next());
}

async function plant(fault) {
  shop.child.stdin.write(`${fault}\n`);
  assert.equal(await shop.next(), `done: ${fault}`);
}

const { expect, look } = tab;

const click = (selector, text) =>
  tab.evaluate(`[...document.querySelectorAll(${JSON.stringify(selector)})].find(one => one.textContent.includes(${JSON.stringify(text)})).click()`);

const textsOf = selector => tab.evaluate(`[...document.querySelectorAll('${selector}')].map(one => one.textContent)`);

async function lookUp(name, id) {
  await tab.evaluate(`document.getElementById('lookup-name').value = '${name}'; document.getElementById('lookup-id').value = '${id}'`);
  await click('#lookup-form button', 'Look up');
}

try {
  const [page, seed] = [await shop.next(), await shop.next()];
  await tab.open(page.slice(0, -1));
  await expect('3 of 3 ready', 'No problems.', ' s old', '3 of 3 servers answer');
  assert.equal(await tab.evaluate("document.getElementById('summary').className"), 'good');
  await look('application');

  for (const fault of ['view', 'message', 'projection', 'handler']) await plant(fault);
  await expect(
    'The customer "bob" cannot handle the message Receipt from the order "1042"', 'IOException: The mail server has refused bob@example.com',
    "The projection 'sales' is failing", 'No such product: tea-green-500.', "The view 'orders'", 'It cannot run',
    "A handler of 'customer' hangs", 'is not ready', '5 problems need attention.');
  await click('#findings li:has(a[href*=bob]) summary', 'Details');
  await expect('at RaftAkka.Cluster.Tests.Reporting.ShopCustomer');
  await look('application-faults');
  assert.equal((await textsOf('#views [data-title=State]')).filter(state => state === 'current').length, 2);

  // The problem leads to its aggregate, and the form to any other.
  await click('#findings a[href*=bob]', 'Look up');
  await expect('The customer "bob" has no events.', 'message from the order "1042", not handled after attempt', 'user: bob');
  await lookUp('order', '1042');
  await expect('version 1', '"Notes": [ "A present." ]', 'reminder "deadline", due', 'message to the customer "bob"', 'OrderPlaced event 1');
  await look('application-lookup');
  await click('#findings a[href*=cy]', 'Look up');
  await expect('CustomerSummary version 15');
  assert.match((await textsOf('#lookup-problems'))[0], /The handler of Stall at the customer "cy" has run for/);
  await lookUp('customer', 'ann');
  await expect('version 26', 'event 26', 'event 7');
  assert.equal((await textsOf('#lookup-events > ol > li')).length, 20);
  await click('#lookup-events button', 'Show more');
  await expect('event 1,');
  assert.equal((await textsOf('#lookup-events > ol > li')).length, 26);

  // The same markup is an id, a header, a member of a message, and an exception's text.
  await plant('markup');
  await expect('The customer "<img src=x onerror=alert(1)></script>');
  await click('#findings a[href*=onerror]', 'Look up');
  await expect('user: <img src=x onerror=alert(1)></script>', '"Order": "<img src=x');
  await look('application-markup');

  // An expired login redirects each request.
  await tab.evaluate("{ const real = fetch; fetch = (_, options) => real(location.pathname.slice(0, -1), options); }");
  await lookUp('order', '1042');
  await expect('If you need to sign in again, reload the page. What you see may be outdated.');
  assert.match((await textsOf('#lookup-state p'))[0], /sign in again/);

  // The tool has no login.
  await openPageOf(journalTool, 'page', '--seed', seed);
  await expect("The projection 'sales' is failing", "for 'customer' ", 'journal (group raft)');
  await look('tool');
  assert.ok(await tab.evaluate("document.getElementById('lookup').hidden"));
  const status = execFileSync('dotnet', [journalTool, 'status', '--seed', seed, '--timeout', '1m'], { encoding: 'utf8' });
  assert.match(status, /The projection 'sales' is failing[^]*\nposition: \S+\n$/);
  for (const text of [await tab.evaluate('document.documentElement.outerHTML'), status])
    assert.doesNotMatch(text, /bob|order-\d|Exception|tea-green|onerror/);

  await plant('stop');
  await tab.open(page);
  await expect('does not answer', "'raftakka-journal member remove", 'can take no more failures');
  await look('application-stopped');

  // The page of one group. The dead server is its only problem, and no fault of the leader.
  await openPageOf(`${built}RaftAkka.Tool.dll`, 'page', '--seed', seed, '--cluster', 'shop');
  await expect('member remove', 'can take no more failures', 'no answer', 'Batches per second', 'Changes seen in the cluster', 'First look:');
  await look('one-group');
  assert.equal(await tab.evaluate("document.getElementById('summary').className"), 'warning');
  assert.match((await textsOf('#findings h3')).join('|'), /^The server [\d.-]+ does not answer$/);
  assert.deepEqual(await textsOf('#picture .problem'), ['no answer']);
  assert.deepEqual(await textsOf('tr.silent [data-title=Disk]'), ['unknown']);
} finally {
  await browser.close();
  for (const tool of tools) tool.child.kill();
  shop.child.stdin.end();
  await Promise.all([shop, ...tools].map(({ ended }) => ended));
}
