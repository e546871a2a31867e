// Uses the template's shop in headless Chromium, with a real mouse and keyboard. shop-page.sh runs it.
// SHOP names the executable, and PICTURES the folder for the pictures. Everything runs on loopback.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, afterEach, beforeEach, test } from 'node:test';
import { startChromium } from './chromium.mjs';
import { openTab, until } from './tab.mjs';

async function listen(answer) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

const unused = await listen();
const privatePort = unused.address().port;
unused.close();

const data = mkdtempSync(join(tmpdir(), 'shop-page-'));
const shop = spawn(process.env.SHOP, [
  '--environment=Development', '--urls=http://127.0.0.1:0', `--PrivatePort=${privatePort}`, '--PayWithin=01:00:00',
  `--RaftCluster:DataDirectory=${data}`,
], { cwd: dirname(process.env.SHOP), stdio: ['ignore', 'pipe', 'inherit'] });
const ended = once(shop, 'exit');
let log = '';
shop.stdout.on('data', text => log += text);
const [, address] = await until(() => /Now listening on: (\S+)/.exec(log), () => log);
await until(async () => (await fetch(`${address}/ready`)).ok);

// Stands between the browser and the shop, as a load balancer does. In an outage, commands still reach the
// shop, but no answer comes back: the connection breaks, or the answer has the outage's status.
let outage;
let commands;
const proxy = await listen(async (request, response) => {
  const { method, url, headers: { 'content-type': type = '', 'idempotency-key': key } } = request;
  const body = method === 'GET' ? undefined : await buffer(request);
  if (body) commands.push({ line: `${method} ${url}`, key });
  const answer = await fetch(address + url, { method, body, headers: { 'content-type': type, ...key && { 'idempotency-key': key } } });
  const content = await answer.bytes();
  if (!outage || url === '/') response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(content);
  else if (outage === 'break') response.destroy();
  else response.writeHead(outage, { 'content-type': 'application/json' }).end('{}');
});

const browser = startChromium();
let tab;

const listOrders = async () => (await fetch(`${address}/orders`)).json();
const statuses = async () => Object.fromEntries((await listOrders()).map(({ id, status }) => [id, status]));
const row = id => `tr[data-id="${id}"]`;
const placeOrder = (id, customer) => fetch(`${address}/orders/${id}?amount=10`, {
  method: 'PUT',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ customer, items: ['tea', 'a pot'] }),
});

beforeEach(async () => {
  [outage, commands] = [undefined, []];
  for (const { id } of await listOrders()) await fetch(`${address}/orders/${id}`, { method: 'DELETE' });
  await placeOrder('lower', 'bob');
  await placeOrder('upper', 'ann');
  tab = await openTab(browser);
  await tab.open(`http://127.0.0.1:${proxy.address().port}/`);
  await tab.expect('History of upper');
});

afterEach(() => tab.close());

after(async () => {
  await browser.close();
  proxy.close().closeAllConnections();
  shop.kill();
  await ended;
  rmSync(data, { recursive: true });
});

test('The shop runs on .NET 11 with EF Core 11', async () => {
  assert.match(readFileSync(`${process.env.SHOP}.runtimeconfig.json`, 'utf8'), /"tfm": "net11\.0"/);
  assert.match(readFileSync(`${process.env.SHOP}.deps.json`, 'utf8'), /"Microsoft\.EntityFrameworkCore\/11\./);
  await tab.look('shop');
});

test('A foreign name that leads to this machine gets no reasons of health', async () => {
  await tab.open(`http://localhost:${privatePort}/raft/health`);
  await tab.expect('raft-cluster');

  await tab.open(`http://shop.example:${privatePort}/raft/health`);
  await tab.expect('must name localhost');
  await tab.expectNo('raft-cluster');

  await tab.open(`http://shop.example:${privatePort}/health`);
  await tab.waitFor(async () => /^(Healthy|Degraded|Unhealthy)$/.test(await tab.text()));
});

for (const [filter, width] of [['Open', 1280], ['', 1280], ['Open', 390]])
  test(`A second click on Pay acts on no other row or button, with the filter '${filter}' at ${width} pixels`, async () => {
    await tab.setScreen(width, 'light');
    await tab.fill('#status', filter);
    await tab.evaluate('window.confirm = () => true');
    const point = await tab.click(`${row('upper')} button`, 'Pay');
    await placeOrder('newest', 'cy');
    await tab.expect('Paid at', 'The list has changed.');

    await tab.clickAt(point);

    const target = `document.elementFromPoint(${point.x}, ${point.y})`;
    assert.equal(await tab.evaluate(`${target}.closest('tr').dataset.id + ' ' + ${target}.textContent`), 'upper Pay');
    assert.deepEqual(await tab.textsOf(`${row('upper')} td:nth-child(3)`), ['Paid']);
    await tab.moveTo({ x: 0, y: 0 });
    await tab.expect('newest');
    assert.equal((await tab.textsOf('#orders tr')).length, filter ? 2 : 3);
    assert.deepEqual(commands.map(({ line }) => line), ['POST /orders/upper/pay']);
  });

test('A double click on Place order places one order', async () => {
  await tab.clickAt(await tab.click('#submit'));
  await tab.expect('History of apples-');
  await tab.click('#submit');

  assert.equal(commands.length, 1);
});

for (const fault of ['break', 500, 503, 504, 524])
  test(`An unknown outcome is called unknown, and is retried with its key after a reload: ${fault}`, async () => {
    outage = fault;
    await tab.fill('[name=order]', 'pears');
    await tab.click('#submit');
    await tab.expect('It is unknown whether pears-', 'The list may be outdated.');
    if (fault === 503) await tab.look('shop-unknown');

    await tab.reload();
    await tab.expect('It is unknown whether pears-');
    assert.equal(await tab.evaluate('document.forms.place.order.value'), 'pears');
    await tab.click('#submit');
    outage = undefined;

    await tab.expect('History of pears-');
    await tab.waitFor(async () => (await tab.textsOf('#errors p')).join('') === '');
    assert.equal(await tab.evaluate('document.forms.place.order.value'), '');
    assert.equal((await listOrders()).length, 3);
    assert.equal(new Set(commands.map(({ line, key }) => `${line} ${key}`)).size, 1);
    assert.ok(commands[0].key);
  });

for (const status of [429, 500])
  test(`An outcome stays unknown if a retry gets the status ${status}`, async () => {
    outage = 504;
    await tab.click('#submit');
    await tab.expect('It is unknown whether apples-');

    outage = status;
    const tries = commands.length;
    await tab.waitFor(() => commands.length >= tries + 2);
    outage = undefined;

    await tab.expect('History of apples-');
    assert.deepEqual([await tab.textsOf('#command-error'), (await listOrders()).length], [[''], 3]);
  });

test('A refusal names its order, and is not retried', async () => {
  await tab.fill('[name=items]', 'x'.repeat(101));
  await tab.click('#submit');
  await tab.expect('was not placed. An order can have at most 20 items');

  await tab.fill('[name=items]', 'x');
  await tab.click('#submit');

  await tab.expect('History of apples-');
  assert.deepEqual([await tab.textsOf('#command-error'), commands.length], [[''], 2]);
});

test('The focus stays on Place order, and on a row while others place orders', async () => {
  await tab.focus('#submit');
  await tab.pressEnter();
  await tab.expect('History of apples-');
  assert.ok(await tab.hasFocus('#submit'));

  await tab.fill('#status', 'Open');
  await tab.focus(`${row('lower')} button`, 'Pay');
  await tab.pressEnter();
  await placeOrder('newest', 'cy');
  await tab.expect('Paid at', 'The list has changed.');
  assert.ok(await tab.hasFocus(`${row('lower')} button`, 'Pay'));
  assert.equal((await statuses()).lower, 'Paid');

  // After a click with the mouse, the list moves on.
  await tab.click(`${row('upper')} button`, 'History');
  await tab.moveTo({ x: 0, y: 0 });
  await tab.expect('newest');
  assert.ok(await tab.hasFocus(`${row('upper')} button`, 'History'));
});

test('A name of only spaces is refused', async () => {
  for (const name of ['order', 'customer']) {
    await tab.fill(`[name=${name}]`, '   ');
    assert.ok(await tab.evaluate(`document.forms.place.${name}.validity.patternMismatch`));
  }

  assert.deepEqual([(await placeOrder('%20', 'ann')).status, (await placeOrder('tea', ' ')).status], [400, 400]);
});
