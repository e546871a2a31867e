// All text reaches the page through these functions or textContent, so that it never becomes markup.

export const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

/** Screen readers announce a text that is set again, even if it is the same. */
export const setText = (element, text) => {
  if (element.textContent !== text) element.textContent = text;
};

/** A new element with some children, which may be strings. */
export const create = (name, properties = {}, ...children) => {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
};

export const count = (number, one, many) => `${whole.format(number)} ${number === 1 ? one : many}`;

export const duration = seconds =>
  seconds < 120 ? `${whole.format(seconds)} s`
    : seconds < 7_200 ? `${whole.format(seconds / 60)} min`
      : seconds < 172_800 ? `${whole.format(seconds / 3_600)} h`
        : `${whole.format(seconds / 86_400)} days`;

/** A moment in ISO 8601 and in UTC, as the option --to of a restore takes it. */
export const timeOf = moment => create('time', {}, new Date(moment).toISOString());

/** Each command has its own box, so that nobody copies all at once. */
export const boxesOf = commands =>
  commands.flatMap(({ effect, line }) => [create('p', { className: 'origin' }, `${effect}:`), create('pre', {}, line)]);
