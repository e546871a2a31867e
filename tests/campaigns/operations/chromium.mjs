// Drives headless Chromium, which is on the PATH or named by CHROMIUM. Needs no packages.
// In this browser, the name shop.example leads to loopback.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export function startChromium() {
  const profile = mkdtempSync(join(tmpdir(), 'page-browser-'));
  const browser = spawn(process.env.CHROMIUM ?? 'chromium', [
    '--headless', '--disable-gpu', '--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run',
    '--disable-quic', '--no-proxy-server', '--hide-scrollbars', '--host-resolver-rules=MAP shop.example 127.0.0.1',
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

  return {
    // Opens a window, and returns a function that sends it a command. The features are those of CSS's media queries.
    async open(url, width, height, features = {}) {
      const { targetId } = await call('Target.createTarget', { url: 'about:blank', newWindow: true });
      const { sessionId } = await call('Target.attachToTarget', { targetId, flatten: true });
      const page = (method, params) => call(method, params, sessionId);
      await page('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor: 1, mobile: false });
      await page('Emulation.setEmulatedMedia', { features: Object.entries(features).map(([name, value]) => ({ name, value })) });
      await page('Page.navigate', { url });
      return page;
    },

    async close() {
      const exit = once(browser, 'exit');
      call('Browser.close');
      await exit;
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
