/** Runs without Jest's support for ES modules, and with `fakeTimers.enableGlobally`. */
const { declareTests, loadMocks } = require("./exercise.cjs");
const { fakeTimers } = require("./fake-timers.cjs");

const sagong = {
  ...require("sagong/testing"),
  ...require("sagong/client"),
  ...require("sagong/operator"),
};
jest.useRealTimers();
declareTests(test, sagong, {
  timers: fakeTimers(jest, { isJest: true }),
  mocks: loadMocks(require),
});
