// Tests of the recorder in docs/guide/languages.md. They are appended to its code.
const assert = require("node:assert/strict");

const nothing = () => {};

const tests = {
  async "a call that throws may have taken effect, and its error is passed on"(call) {
    const fail = () => Promise.reject(new RangeError());
    await assert.rejects(call("write", "x", 1, fail), RangeError);
    await call("read", "x", null, () => 1);
    assert.equal(check("linearizable", "--allow=untested").verdict, "consistent");
  },

  async "a client keeps its order across a timeout"(call) {
    await call("write", "x", 1, nothing);
    await assert.rejects(call("write", "y", 2, () => Promise.reject(new Error())));
    await call("read", "x", null, nothing);
    assert.equal(check("causal").verdict, "violated");
  },

  async "the result of a cas counts"(call) {
    await call("write", "x", 1, nothing);
    assert.equal(await call("cas", "x", [2, 3], () => false), false);
    await call("read", "x", null, () => 1);
    assert.equal(check().verdict, "consistent");

    await call("cas", "x", [1, 3], () => false);
    assert.equal(check().verdict, "violated");
  },

  async "values are recorded as they are at that moment"(call) {
    const list = [1];
    await call("write", "x", list, nothing);
    list.push(2);
    await call("read", "x", null, () => list);
    assert.equal(check().verdict, "violated");
  },

  async "sets are compared by their elements"(call) {
    await call("write", "x", [new Set([{ a: 1, c: 2 }, { b: 1 }, 2n ** 64n])], nothing);
    await call("read", "x", null, () => [new Set([2n ** 64n, { b: 1 }, { c: 2, a: 1 }])]);
    assert.equal(check().verdict, "consistent");

    await call("read", "x", null, () => [new Set([{ a: 1, c: 2 }, { b: 1 }, 2n ** 64n + 1n])]);
    assert.equal(check().verdict, "violated");
  },

  async "what JSON would change is refused"(call) {
    for (const value of [new Map(), new Date(), NaN, [undefined], { f: nothing }, new (class {})()]) {
      history.length = 0;
      await call("write", "x", 1, nothing);
      await call("read", "x", null, () => 1);
      await call("read", "x", null, () => value);
      assert.throws(() => check(), /cannot record/);
    }
  },

  async "an exceeded bound is no pass"(call) {
    await call("write", "x", 1, nothing);
    await client()("read", "x", null, nothing);
    assert.throws(() => check("sequential", "--at-most=stale=0"), /above-bound/);
  },

  async "a call that never returns may have taken effect, and leaves a doubt"(call) {
    client()("write", "x", 1, () => new Promise(nothing));
    await call("read", "x", null, () => 1);
    assert.throws(() => check(), /"name":"open-calls"/);
    assert.equal(check("linearizable", "--allow=untested", "--allow=open-calls").verdict, "consistent");
  },
};

// The example's own calls come first.
setImmediate(async () => {
  for (const [name, test] of Object.entries(tests)) {
    console.error(name);
    history.length = 0;
    await test(client());
  }
  console.log("all tests passed");
});
