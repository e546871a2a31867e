// Opens a page in headless Chromium until it contains a text, and saves a picture of it. Needs no packages.
//
//   node tests/campaigns/operations/browse.mjs URL TEXT PICTURE.png WIDTH light|dark
//
// Exit status 0: the page contains the text; 1: it does not, after two minutes.
import { writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { startChromium } from './chromium.mjs';

const [url, text, picture, width, scheme] = process.argv.slice(2);
const browser = startChromium();
const page = await browser.open(url, Number(width), 900, { 'prefers-color-scheme': scheme });

let found = false;
for (const end = Date.now() + 120_000; !found && Date.now() < end; await pause(200)) {
  const { result } = await page('Runtime.evaluate', { expression: 'document.body?.innerText ?? ""' });
  found = result.value.includes(text);
}

await pause(1000); // Until the transitions have ended.
const { data } = await page('Page.captureScreenshot', { captureBeyondViewport: true });
writeFileSync(picture, Buffer.from(data, 'base64'));

await browser.close();
process.exit(found ? 0 : 1);
