// One tab of headless Chromium, for the checks of the live page.
import { writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { startChromium } from './chromium.mjs';

// Each page collects the exceptions of its scripts, and what its content security policy has blocked.
const COLLECT_ERRORS = `window.errors = [];
  for (const type of ['error', 'unhandledrejection', 'securitypolicyviolation'])
    addEventListener(type, event => errors.push(String(event.message ?? event.reason ?? event.violatedDirective)));`;

export async function openTab() {
  const browser = startChromium();
  const page = await browser.open('about:blank', 1280, 900);
  await page('Page.enable');
  await page('Page.addScriptToEvaluateOnNewDocument', { source: COLLECT_ERRORS });

  const evaluate = async expression => {
    const { result, exceptionDetails } = await page('Runtime.evaluate', { expression, returnByValue: true });
    if (exceptionDetails) throw new Error(`${expression}: ${result.description}`);
    return result.value;
  };

  return {
    evaluate,
    open: url => page('Page.navigate', { url }),
    close: () => browser.close(),

    async setScreen(width, scheme) {
      await page('Emulation.setDeviceMetricsOverride', { width, height: 900, deviceScaleFactor: 1, mobile: false });
      await page('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: scheme }] });
    },

    // Whether the page contains a text within a minute.
    async says(text) {
      for (const end = Date.now() + 60_000; Date.now() < end; await pause(200))
        if ((await evaluate('document.body?.innerText ?? ""')).includes(text)) return true;
      return false;
    },

    async savePicture(file) {
      await pause(1000); // Until the transitions have ended.
      const { data } = await page('Page.captureScreenshot', { captureBeyondViewport: true });
      writeFileSync(file, Buffer.from(data, 'base64'));
    },
  };
}
