/** The fakes of vitest and Jest, in the form that exercise.cjs draws from. */
const NAMES = [
  "Timeout",
  "Interval",
  "Immediate",
  "Date",
  "performance",
  "hrtime",
  "queueMicrotask",
];

/** `runner` is `vi` or `jest`. Only Jest may fake `nextTick`, on its copy of `process`. */
function fakeTimers(runner, { isJest }) {
  const names = isJest ? [...NAMES, "nextTick"] : NAMES;
  const functionsOf = (some) =>
    some.flatMap((name) => (/^[IT]/.test(name) ? [`set${name}`, `clear${name}`] : name));
  const fake = (drawn, now) => {
    const others = names.filter((name) => !drawn.includes(name));
    const choice = isJest ? { doNotFake: functionsOf(others) } : { toFake: functionsOf(drawn) };
    runner.useFakeTimers({ now, ...choice });
    return () => runner.useRealTimers();
  };
  return { names, fake };
}

module.exports = { fakeTimers };
