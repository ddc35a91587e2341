import { describe, expect, it } from "vitest";
import { jsonOf } from "./json-values.ts";
import { kubernetesEnvironment } from "./kubernetes-environment.ts";
import { compile } from "./language/compile.ts";
import { extend } from "./language/environment.ts";
import { CelError } from "./language/values.ts";
import { JSON_PATCHES } from "./libraries/json-patches.ts";

const ENVIRONMENT = extend(kubernetesEnvironment(), { functions: JSON_PATCHES });

function resultOf(text: string): unknown {
  const compiled = compile(text, ENVIRONMENT);
  if ("error" in compiled) return compiled.error;
  const { value } = compiled.program.evaluate({});
  return value instanceof CelError ? `error: ${value.message}` : jsonOf(value);
}

/** Examples from the documentation and the tests of Kubernetes' libraries. */
describe("kubernetesEnvironment()", () => {
  it("reads a literal of 160,000 bytes", () => {
    expect(resultOf(`size(b'${"\u{1F600}".repeat(40_000)}')`)).toBe(160_000);
  });

  it.each<[string, unknown]>([
    // Lists
    ["[1, 2, 3].isSorted() && ![2, 1].isSorted()", true],
    ["[0.0, 0.0 / 0.0, -1.0].isSorted() && [dyn(1), dyn('a')].isSorted()", true],
    ["[dyn(1), dyn([0])].isSorted()", "error: no such overload"],
    ["[dyn(1), dyn(null)].max()", "error: no such overload"],
    ["[1.0, 0.0 / 0.0].sort().size()", 2],
    ["[dyn(2), dyn(1.0)].sort()", "error: list elements must have the same type"],
    ["[dyn([1])].sort()", "error: list elements must be comparable"],
    ["[dyn('a')].sum()", "error: no such overload"],
    ["dyn([1.5, 1.0]).sum()", 2.5],
    ["dyn([duration('1s')]).sum() == duration('1s') && dyn([1u]).sum() == 1u", true],
    ["[1, 3].sum()", 4],
    ["[].sum() == 0", true],
    ["[duration('1m'), duration('1s')].sum() == duration('61s')", true],
    ["['b', 'a'].min() + ['b', 'a'].max()", "ab"],
    ["[].max()", "error: max called on empty list"],
    ["['a', 'b', 'b'].indexOf('b') * 10 + ['a', 'b', 'b'].lastIndexOf('b')", 12],
    ["[1, 2, 3, 4].slice(1, 3)", [2, 3]],
    ["[[1], [2, 3]].flatten()", [1, 2, 3]],
    ["[3, 1, 2].sort()", [1, 2, 3]],
    ["['abc', 'a', 'ab'].sortBy(e, size(e))", ["a", "ab", "abc"]],
    ["[1, 2, 2, 1].distinct()", [1, 2]],
    ["[dyn(1), dyn(1u), dyn(1.0), dyn('1'), dyn([1]), dyn([1.0])].distinct()", [1, "1", [1]]],
    ["[[[1], [2]], [[3]]].flatten(1) + [[[[4]]]].flatten(9)", [[1], [2], [3], 4]],
    ["[1, 2].reverse() + lists.range(2)", [2, 1, 0, 1]],
    ["lists.range(100000000000)", "error: range 100000000000 exceeds the limit of 1000000"],
    // Field access on values without fields
    ["dyn(optional.of(false)).v.hasValue() || dyn(1).?v.hasValue()", false],
    ["dyn('a')[?0].hasValue() || has(dyn(null).v) || has(dyn(optional.of(1)).v)", false],
    ["dyn(1).v", "error: no such key: v"],
    ["dyn(1)[0]", "error: no such key: 0"],
    ["has(dyn([1]).v)", "error: no such overload"],
    ["optional.unwrap([optional.of(1), optional.none()]) == [1]", true],
    ["optional.unwrap(dyn([1]))", "error: no such overload"],
    // Sets
    ["sets.contains([1, 2, 3], [3, 1]) && sets.equivalent([1, 1], [1])", true],
    ["sets.intersects([1], [2, 3])", false],
    // Regular expressions
    ["'abc 123'.find('[0-9]*')", ""],
    ["'abc 123'.find('[0-9]+')", "123"],
    ["'123 abc 456'.findAll('[0-9]+', 1) + '1 2'.findAll('[0-9]')", ["123", "1", "2"]],
    // URLs
    ["url('https://user@example.com:80/a b?k=1&k=2#x').getHost()", "example.com:80"],
    ["url('https://[::1]:80/').getHostname() + url('https://[::1]:80/').getPort()", "::180"],
    ["url('https://example.com/path with spaces/').getEscapedPath()", "/path%20with%20spaces/"],
    ["url('https://example.com/path?k1=a&k2=b&k2=c').getQuery()", { k1: ["a"], k2: ["b", "c"] }],
    ["isURL('/absolute-path') && !isURL('a b') && !isURL('example.com')", true],
    ["isURL('https://a{:1/b') || isURL('https://a|b') || isURL('https://a^b')", false],
    ["isURL('https://a#b') || isURL('https://a/#%zz')", false],
    ["url('mailto:a@b').getEscapedPath()", ""],
    ["isURL('data:100%') && isURL('*')", true],
    ["isURL('https://[1:2]/') || isURL('https://[1::2::3]/')", false],
    ["isURL('https://[fe80::1%25eth0]/') && !isURL('https://[1.2.3.4]/')", true],
    ["isURL('https://a/b%2') || isURL('https://a%41') || isURL('https://%z@a')", false],
    ["url('https://a/b#c?d').getEscapedPath()", "/b"],
    ["int(url('https://a').getPort())", "error: type conversion error from 'string' to 'int'"],
    ["isURL('https://a:b%20@c') && !isURL('https://a#@c')", true],
    ["isURL('https://a<b>/{c}')", true],
    ["url('mongodb://a:1,b:2/db').getHostname()", "a:1,b"],
    ["isURL('https://a:1,b:2/') || isURL('mongodb://a:1,b:c/')", false],
    ["isURL('//a b') && url('///a').getHost() + url('//b/c').getHost() == 'b'", true],
    ["url('https://%c3%a9.example').getHost()", "é.example"],
    ["url('https://[fe80::1%25eth0]:1').getHostname()", "fe80::1%eth0"],
    ["url('/%41(b)').getEscapedPath() + url('/%41(b) ').getEscapedPath()", "/%41(b)/A%28b%29%20"],
    ["url('/?a=%zz&b;c=1&d=e+f%20g&h').getQuery()", { d: ["e f g"], h: [""] }],
    ["url('HTTPS://a/b c') == url('https://a/b%20c') && url('/a#b') != url('/a#c')", true],
    [
      "url('/a?b#%zz').getHost()",
      'error: URL parse error during conversion from string: parse "/a?b#%zz": invalid URL escape "%zz"',
    ],
    // Addresses
    ["ip('127.0.0.1').isLoopback() && ip('fe80::1').isLinkLocalUnicast()", true],
    ["ip('::1').family()", 6],
    ["ip.isCanonical('2001:DB8::ABCD')", false],
    ["isIP('::ffff:10.0.0.1')", false],
    ["ip('192.168.0.1').isGlobalUnicast() && !ip('255.255.255.255').isGlobalUnicast()", true],
    ["cidr('192.168.0.0/24').containsIP('192.168.0.1')", true],
    ["cidr('192.168.0.0/16').containsCIDR(cidr('192.168.10.0/24'))", true],
    ["string(cidr('192.168.0.1/24').masked())", "192.168.0.0/24"],
    ["cidr('192.168.0.1/24').ip() == ip('192.168.0.1')", true],
    // Quantities
    ["quantity('150Mi').isGreaterThan(quantity('100Mi'))", true],
    ["quantity('50k').add(20).sub(quantity('1k')).asInteger()", 49_020],
    ["quantity('1.5').isInteger() || isQuantity('10 Mi')", false],
    ["quantity('200M').compareTo(quantity('0.2G'))", 0],
    // Versions
    ["semver('18446744073709551615.0.0').major()", -1],
    ["isSemver('18446744073709551616.0.0')", false],
    ["semver('1.2.3').isLessThan(semver('1.10.0')) && !isSemver('v1.0')", true],
    ["semver('v01.2', true) == semver('1.2.0')", true],
    // Formats
    ["format.dns1123Label().validate('my-name').hasValue()", false],
    ["format.named('dns1123Label').value().validate('My').value().size()", 1],
    ["format.named('nobody')", undefined],
    // Strings
    ["['ab'.indexOf('', -1), 'ab'.indexOf('', 9), 'ab'.lastIndexOf('', -1)]", [-1, 9, -1]],
    ["'ab'.indexOf('a', -1)", "error: index out of range: -1"],
    ["'a-b'.split('-') + 'c'.split('')", ["a", "b", "c"]],
    ["'%s has %d of %.1f'.format(['a', 2, 3.14])", "a has 2 of 3.1"],
    ["'%s %s %s'.format([1.0, 1e6, 1.0 / 0.0])", "1 1e+06 +Inf"],
    ["'%s'.format([[1.0, 1e21, 0.0 / 0.0]])", '[1.000000, 1000000000000000000000.000000, "NaN"]'],
    [String.raw`'%s'.format([['a', 'é\n"']])`, String.raw`["a", "é\n\""]`],
    ["'%s %s'.format([[b'a'], [duration('1h')]])", '[b"a"] [duration("3600s")]'],
    ["'%s'.format([{2: 'z', 10: 'y', 1: 'x'}])", '{1:"x", 10:"y", 2:"z"}'],
    ["'%.2f %f'.format([1234567.5, 1.0 / 0.0])", "1,234,567.50 ∞"],
    ["'%f %f'.format(['NaN', '-Infinity'])", "NaN -∞"],
    ["'%d%d'.format([1] + [2]) + '%d'.format([?optional.of(3)])", "123"],
    ["'%.2e'.format([1234567.5])", "1.234568×10⁰⁶"],
    ["jsonpatch.escapeKey('k8s.io/my~label')", "k8s.io~1my~0label"],
    // Macros with two variables
    ["['a', 'b'].transformMap(i, v, v + string(i)).transformList(k, v, v)", ["a0", "b1"]],
  ])("%s gives %j", (text, expected) => {
    expect(resultOf(text)).toEqual(expected);
  });

  it.each([
    ["[1, 'a']", "expected type 'int' but found 'string'"],
    ["'a'.matches('(')", "invalid matches argument"],
    ["duration('soon')", "invalid duration argument"],
    ["timestamp('today')", "invalid timestamp argument"],
    ["'%d%.2f'.format([1])", "index 1 out of range"],
    ["'%'.format([1])", "unexpected end of string"],
    ["'%y'.format([1])", 'unrecognized formatting clause "y"'],
    ["math.abs(-1)", "undeclared reference to 'math'"],
  ])("refuses %s", (text, error) => {
    expect(resultOf(text)).toContain(error);
  });
});
