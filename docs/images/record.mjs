// Records election.gif: the README's quick start in the shell of real servers, beside their live page.
// Needs Chromium and ImageMagick.
//
//   node docs/images/record.mjs [COMMAND]     default: ./up.sh; a built tool is quicker, as in 'raftakka up'
//
// The shell reads from a pipe, so this script draws its prompt and the typed keys. The output and the times are real.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startChromium } from '../../tests/campaigns/operations/chromium.mjs';

const beside = name => fileURLToPath(new URL(name, import.meta.url));
const [shellWidth, pageWidth, height] = [400, 440, 620];
const work = mkdtempSync(join(tmpdir(), 'recording-'));
const command = process.argv.length > 2 ? process.argv.slice(2) : [beside('../../up.sh')];

const shell = spawn('bash', ['-c', 'exec "$@" 2>&1', 'up', ...command], { cwd: work, stdio: ['pipe', 'pipe', 'inherit'] });
const ended = once(shell, 'exit');
const output = createInterface(shell.stdout)[Symbol.asyncIterator]();
const browser = startChromium();
let screen = '';

async function read(pattern) {
  for (;;) {
    const { value, done } = await output.next();
    if (done) throw new Error(`The shell has ended before it printed ${pattern}.`);
    screen += `${value}\n`;
    if (pattern.test(value)) return value.match(pattern);
  }
}

async function type(line, answer) {
  for (const key of line) {
    screen += key;
    await pause(60);
  }
  await pause(400);
  screen += '\n';
  shell.stdin.write(`${line}\n`);
  const match = await read(answer);
  screen += 'raftakka> ';
  return match;
}

async function waitFor(page, pattern) {
  for (const end = Date.now() + 60_000; Date.now() < end; await pause(200)) {
    const { result } = await page('Runtime.evaluate', { expression: 'document.body?.innerText ?? ""' });
    if (pattern.test(result.value)) return;
  }
  throw new Error(`The page has not shown ${pattern} within a minute.`);
}

async function play(page) {
  await pause(1200);
  await type('put greeting hello', /^ok/);
  await pause(1200);
  const [, leader] = await type('kill leader', /^(\w+) was killed/);
  await waitFor(page, new RegExp(`(?!${leader})n\\d leads[^]*2 of 3`));
  await pause(2500);
  await type('get greeting', /^hello$/);
  await pause(1800);
  await type(`start ${leader}`, /is ready/);
  await waitFor(page, /3 of 3/);
  await pause(3000);
}

// Returns the frames that differ from the one before, each with its time.
async function film(terminal, page, scene) {
  const frames = [];
  let isOver = false;
  scene.catch(() => {}).then(() => isOver = true);
  while (!isOver) {
    const html = screen.replaceAll('<', '&lt;').replaceAll('raftakka> ', '<span style="color: #7ee787">$&</span>');
    await terminal('Runtime.evaluate', { expression: `document.body.innerHTML = ${JSON.stringify(`${html}▌`)}` });
    const shots = await Promise.all([terminal, page].map(async window => (await window('Page.captureScreenshot')).data));
    if (`${shots}` !== `${frames.at(-1)?.shots}`) frames.push({ shots, time: Date.now() });
    await pause(40);
  }
  await scene;
  return frames.map((frame, number) => ({ ...frame, length: (frames[number + 1]?.time ?? Date.now()) - frame.time }));
}

function encode(frames) {
  const parts = frames.flatMap(({ shots, length }, number) => {
    const files = shots.map((_, side) => join(work, `${number}-${side}.png`));
    files.forEach((file, side) => writeFileSync(file, Buffer.from(shots[side], 'base64')));
    return ['(', ...files, '+append', '+repage', '-set', 'delay', `${Math.round(length / 10)}`, ')'];
  });

  // With one palette for all frames, each needs only the pixels that have changed.
  execFileSync('convert', [...parts, '+dither', '+remap', '-loop', '0', '-layers', 'Optimize', beside('election.gif')]);
}

try {
  const [, url] = await read(/^live page: (.*)/);
  await read(/^in other terminals/);
  screen = 'raftakka> ';

  const style = "margin: 20px; font: 21px/1.6 'DejaVu Sans Mono', monospace; white-space: pre; color: #e6edf3; background: #161b22";
  const terminal = await browser.open(`data:text/html,${encodeURIComponent(`<body style="${style}">`)}`, shellWidth, height);
  const page = await browser.open(url, pageWidth, height, { 'prefers-color-scheme': 'light', 'prefers-reduced-motion': 'reduce' });
  await waitFor(page, /3 of 3/);
  encode(await film(terminal, page, play(page)));
} finally {
  shell.stdin.end();
  await Promise.all([ended, browser.close()]);
  rmSync(work, { recursive: true, force: true });
}
