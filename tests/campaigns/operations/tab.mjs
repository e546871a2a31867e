// One tab of headless Chromium, for the checks of the live page and of the template's shop.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

// Each page collects the exceptions of its scripts, and what its content security policy has blocked.
const COLLECT_ERRORS = `window.errors = [];
  for (const type of ['error', 'unhandledrejection', 'securitypolicyviolation'])
    addEventListener(type, event => errors.push(String(event.message ?? event.reason ?? event.violatedDirective)));`;

const PATIENCE = 1000 * (process.env.PATIENCE ?? 120);
const pictures = process.env.PICTURES ?? 'page-pictures';

/** Waits until a function returns something true, and returns that. Otherwise it fails with a description. */
export async function until(holds, describe = () => `Never true: ${holds}`) {
  for (const end = Date.now() + PATIENCE; Date.now() < end; await pause(200)) {
    const result = await holds();
    if (result) return result;
  }

  assert.fail(await describe());
}

/** @param browser the result of startChromium */
export async function openTab(browser) {
  const page = await browser.open('about:blank', 1280, 900);
  await page('Page.enable');
  await page('Emulation.setFocusEmulationEnabled', { enabled: true });
  await page('Page.addScriptToEvaluateOnNewDocument', { source: COLLECT_ERRORS });

  const evaluate = async expression => {
    const { result, exceptionDetails } = await page('Runtime.evaluate', { expression, returnByValue: true, awaitPromise: true });
    if (exceptionDetails) throw new Error(`${expression}: ${result.description}`);
    return result.value;
  };

  const text = () => evaluate('document.body?.innerText ?? ""');
  const all = selector => `[...document.querySelectorAll(${JSON.stringify(selector)})]`;
  const first = (selector, words = '') => `${all(selector)}.find(one => one.textContent.includes(${JSON.stringify(words)}))`;
  const waitFor = (holds, what = `${holds}`) => until(holds, async () => `Never true: ${what}\n${await text()}`);

  const setScreen = async (width, scheme) => {
    await page('Emulation.setDeviceMetricsOverride', { width, height: 900, deviceScaleFactor: 1, mobile: false });
    await page('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: scheme }] });
  };

  const moveTo = point => page('Input.dispatchMouseEvent', { type: 'mouseMoved', ...point });

  const clickAt = async point => {
    await moveTo(point);
    for (const type of ['mousePressed', 'mouseReleased'])
      await page('Input.dispatchMouseEvent', { type, ...point, button: 'left', clickCount: 1 });
  };

  const press = async (key, windowsVirtualKeyCode, characters) => {
    await page('Input.dispatchKeyEvent', { type: 'keyDown', key, windowsVirtualKeyCode, text: characters });
    await page('Input.dispatchKeyEvent', { type: 'keyUp', key, windowsVirtualKeyCode });
  };

  return {
    evaluate,
    text,
    waitFor,
    moveTo,
    clickAt,
    setScreen,
    open: url => page('Page.navigate', { url }),
    close: () => page('Page.close'),
    textsOf: selector => evaluate(`${all(selector)}.map(one => one.textContent)`),
    hasFocus: (selector, words) => evaluate(`document.activeElement === ${first(selector, words)}`),

    async reload() {
      await evaluate('window.isOld = true');
      await page('Page.reload');
      await waitFor(() => evaluate('!window.isOld && document.readyState === "complete"').catch(() => false));
    },

    async expect(...texts) {
      for (const words of texts) await waitFor(async () => (await text()).includes(words), `the page says: ${words}`);
    },

    async expectNo(words) {
      await waitFor(async () => !(await text()).includes(words), `the page does not say: ${words}`);
    },

    fill: (selector, value) => evaluate(`{
      const field = ${first(selector)};
      field.value = ${JSON.stringify(value)};
      field.dispatchEvent(new Event('change'));
    }`),

    /** Clicks with the mouse, and returns where. */
    async click(selector, words) {
      const point = await evaluate(`{
        const target = ${first(selector, words)};
        target.scrollIntoView({ block: 'nearest' });
        const { x, y, width, height } = target.getClientRects()[0];
        ({ x: x + width / 2, y: y + height / 2 });
      }`);
      await clickAt(point);
      return point;
    },

    /** Gives an element the focus as the keyboard does. */
    async focus(selector, words) {
      await press('Tab', 9);
      await evaluate(`${first(selector, words)}.focus()`);
    },

    pressEnter: () => press('Enter', 13, '\r'),

    /** Saves two pictures. At each width, nothing may be beyond the screen's edge, or hidden in a table that scrolls. */
    async look(name) {
      mkdirSync(pictures, { recursive: true });
      for (const [width, scheme] of [[390, 'dark'], [1280, 'light']]) {
        await setScreen(width, scheme);
        await waitFor(() => evaluate('document.getAnimations().every(one => !(one instanceof CSSTransition))'));
        const { data } = await page('Page.captureScreenshot', { captureBeyondViewport: true });
        writeFileSync(`${pictures}/${name}-${width}-${scheme}.png`, Buffer.from(data, 'base64'));
        const tooWide = `${all('html, .scroll')}.filter(one => one.scrollWidth > one.clientWidth).length`;
        assert.equal(await evaluate(tooWide), 0, `${name} is wider than ${width} pixels`);
      }

      assert.equal(await evaluate(`${all('main img, main script')}.length`), 0, 'A text has become markup.');
      assert.doesNotMatch(await evaluate('document.body.textContent'), /\u202e/, 'A text can reorder others.');
      assert.deepEqual(await evaluate('errors'), []);
    },
  };
}
