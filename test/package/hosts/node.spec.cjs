const { mock, test } = require("node:test");
const { declareTests, loadMocks } = require("./exercise.cjs");

const sagong = {
  ...require("sagong/testing"),
  ...require("sagong/client"),
  ...require("sagong/operator"),
};
const timers = {
  names: ["setTimeout", "setInterval", "setImmediate", "Date"],
  fake(apis, now) {
    mock.timers.enable({ apis, now });
    mock.method(performance, "now", () => 0);
    return () => mock.reset();
  },
};
declareTests(test, sagong, { timers, mocks: loadMocks((name) => import(name)) });
