// Opens a page in headless Chromium until it contains a text, and saves a picture of it. Needs no packages.
//
//   node tests/operations/browse.mjs URL TEXT PICTURE.png WIDTH light|dark
//
// Exit status 0: the page contains the text; 1: it does not, after two minutes.
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const [url, text, picture, width, scheme] = process.argv.slice(2);
const profile = mkdtempSync(join(tmpdir(), 'page-browser-'));
const browser = spawn(process.env.CHROMIUM ?? 'chromium', [
  '--headless', '--disable-gpu', '--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run',
  '--no-proxy-server', '--hide-scrollbars',
  '--remote-debugging-pipe', `--user-data-dir=${profile}`, ...process.getuid() === 0 ? ['--no-sandbox'] : [],
], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });

// Chromium's DevTools protocol: JSON messages that end with a zero byte.
const [, , , requests, replies] = browser.stdio;
const waiting = new Map();
let received = '';
let count = 0;
replies.setEncoding('utf8').on('data', data => {
  const messages = (received + data).split('\0');
  received = messages.pop();
  for (const { id, result, error } of messages.map(message => JSON.parse(message))) {
    const { resolve, reject } = waiting.get(id) ?? {};
    error ? reject?.(new Error(error.message)) : resolve?.(result);
  }
});

const call = (method, params = {}, sessionId = undefined) => new Promise((resolve, reject) => {
  waiting.set(++count, { resolve, reject });
  requests.write(`${JSON.stringify({ id: count, method, params, sessionId })}\0`);
});

const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

const { targetId } = await call('Target.createTarget', { url: 'about:blank' });
const { sessionId } = await call('Target.attachToTarget', { targetId, flatten: true });
const page = (method, params) => call(method, params, sessionId);

await page('Emulation.setDeviceMetricsOverride', { width: Number(width), height: 900, deviceScaleFactor: 1, mobile: false });
await page('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: scheme }] });
await page('Page.navigate', { url });

let found = false;
for (const end = Date.now() + 120_000; !found && Date.now() < end; await pause(200)) {
  const { result } = await page('Runtime.evaluate', { expression: 'document.body?.innerText ?? ""' });
  found = result.value.includes(text);
}

await pause(1000); // Until the transitions have ended.
const { data } = await page('Page.captureScreenshot', { captureBeyondViewport: true });
writeFileSync(picture, Buffer.from(data, 'base64'));

browser.once('exit', () => {
  rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  process.exit(found ? 0 : 1);
});
await call('Browser.close');
