/**
 * YAML as Kubernetes' tools and etcd read it (sigs.k8s.io/yaml, based on go-yaml 2): `yes` and `off` are
 * booleans, `0644` is octal, `<<` merges a map, integers keep all their digits, and times stay
 * strings.
 */
import type { ScalarTag, Tags } from "yaml";
import { decodeUtf8 } from "../bytes.ts";
import { withExactStrings } from "./exact-yaml-strings.ts";
import { parseYamlFile, type YamlOptions } from "./yaml-file.ts";

/**
 * Options for all functions of the `yaml` library that read or write. The last value of a repeated
 * key wins.
 */
export const KUBERNETES_YAML: YamlOptions = {
  version: "1.1",
  customTags: kubernetesTags,
  strict: false,
  uniqueKeys: false,
};

/**
 * Parses a configuration file. Throws a `SyntaxError` with the position. A repeated key is an error
 * here, as in kube-apiserver's files, because it could drop a rule of access.
 */
export function parseKubernetesYaml(text: string): unknown {
  return parseYamlFile(text, { ...KUBERNETES_YAML, uniqueKeys: true }).toJS();
}

const TAG = "tag:yaml.org,2002:";
const KEPT = ["map", "seq", "str", "null", "bool"].map((name) => TAG + name);

const INTEGER: ScalarTag = {
  tag: `${TAG}int`,
  default: true,
  test: /^[-+]?(?:0[xX][\da-fA-F][\da-fA-F_]*|0[bB][01][01_]*|0[oO][0-7][0-7_]*|0[0-7_]*|[1-9][\d_]*)$/,
  identify: (value) => typeof value === "bigint" || Number.isInteger(value),
  resolve: (text) => integerValue(text.replaceAll("_", "").toLowerCase()),
  stringify: ({ value }) => String(value),
};

const FLOAT: ScalarTag = {
  tag: `${TAG}float`,
  default: true,
  test: /^[-+]?(?:\.\d[\d_]*|\d[\d_]*(?:\.[\d_]*)?)(?:[eE][-+]?\d+)?$/,
  identify: (value) => typeof value === "number",
  resolve: (text) => Number(text.replaceAll("_", "")),
  stringify: ({ value }) => String(value),
};

/** Infinity and NaN, which JSON cannot represent. */
const NOT_FINITE: ScalarTag = {
  tag: `${TAG}float`,
  default: true,
  test: /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/,
  resolve: (text, onError) => onError(`json: unsupported value: ${text}`),
};

const BINARY: ScalarTag = {
  tag: `${TAG}binary`,
  resolve: (text) => decodeUtf8(Uint8Array.fromBase64(text)),
};

function kubernetesTags(tags: Tags): Tags {
  const known = withExactStrings(tags).filter((tag) => typeof tag !== "string");
  const kept = known.filter(({ tag }) => KEPT.includes(tag));
  const merge = known.find(({ tag }) => tag === `${TAG}merge`) as ScalarTag; // Always part of YAML 1.1.
  return [...kept, INTEGER, FLOAT, NOT_FINITE, BINARY, withOverridingMerge(merge)];
}

/** A bigint if a number would lose digits, and Go's int64 would not. */
function integerValue(text: string): number | bigint {
  const digits = text.replace(/^[-+]/, "");
  const size = BigInt(/^0[0-7]/.test(digits) ? `0o${digits}` : digits);
  const value = text.startsWith("-") ? -size : size;
  const needsDigits = size > Number.MAX_SAFE_INTEGER && value === BigInt.asIntN(64, value);
  return needsDigits ? value : Number(value);
}

/** The value of the library's merge key `<<`. */
interface MergeKey {
  readonly addToJSMap: (context: unknown, map: MapLike, source: unknown) => void;
}
type MapLike = Map<unknown, unknown> | Record<string, unknown>;

/**
 * Lets merged fields replace earlier fields. In the YAML specification, a map's own fields always
 * win. In go-yaml 2, they win only if they come after `<<`.
 */
function withOverridingMerge(merge: ScalarTag): ScalarTag {
  const resolve: ScalarTag["resolve"] = (...text) => {
    const key = merge.resolve(...text) as MergeKey; // See the library's yaml-1.1/merge.ts.
    const addToJSMap: MergeKey["addToJSMap"] = (context, map, source) => {
      const merged = new Map<string, unknown>();
      key.addToJSMap(context, merged, source);
      for (const [name, value] of merged) {
        if (map instanceof Map) map.set(name, value);
        else map[name] = value;
      }
    };
    return Object.assign(Object.create(key) as MergeKey, { addToJSMap });
  };
  return { ...merge, resolve };
}
