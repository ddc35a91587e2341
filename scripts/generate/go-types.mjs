// @ts-check
/**
 * Reads the type declarations of Kubernetes' Go packages, with their markers (`// +optional`) and
 * protobuf numbers. It relies on the layout that gofmt and go-to-protobuf write.
 * Types have their OpenAPI names: `io.k8s.api.core.v1.Pod` is `Pod` in `api/core/v1`.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

const DECLARATION = /^((?:\/\/.*\n|\n)*)type (\w+) (?:struct ?\{(?:\}|([^]*?)^\})|(?:= )?(\S+))/gm;
const FIELD = /^((?:\t\/\/.*\n|\n)*)\t(?:(\w+) +)?([^\s/]+) +`.*json:"(.*?)"(?:.*name=(\w+))?/gm;

/** Returns the types of the package `root/path` by name. */
export function readGoTypes(root, path) {
  const folder = join(root, path);
  const texts = readdirSync(folder)
    .filter((file) => file.endsWith(".go") && !/(?:_test|\.pb|deepcopy)\.go$/.test(file))
    .map((file) => readFileSync(join(folder, file), "utf8"));
  const protoFile = join(folder, "generated.proto");
  const proto = existsSync(protoFile) ? readFileSync(protoFile, "utf8") : "";
  const all = texts.join("\n");
  const group = /GroupName = "(.*)"/.exec(all)?.[1];
  const removals = all.matchAll(/\*(\w+)\) APILifecycleRemoved.*\n\treturn 1, (\d+)/g);
  const removedIn = new Map([...removals].map(([, kind, minor]) => [kind, Number(minor)]));
  const types = new Map();
  for (const text of texts) {
    for (const [, comment, name, body = "", alias] of text.matchAll(DECLARATION)) {
      const message = new RegExp(`^message ${name} \\{[^]*?^\\}`, "m").exec(proto)?.[0] ?? "";
      types.set(qualify(name, { text, path }), {
        gvk: [group, basename(path), name],
        removedIn: removedIn.get(name),
        markers: readMarkers(comment),
        alias: alias && qualify(alias, { text, path }),
        fields: [...body.matchAll(FIELD)].map((match) => readField(match, { text, path, message })),
      });
    }
  }
  return types;
}

function readField([, comment, goName, type, json, protoName = ""], file) {
  const [name, ...options] = json.split(",");
  // The numbers in Go's struct tags are sometimes wrong. The proto file decides the encoding.
  const numbers = [...file.message.matchAll(/^ +\w.* (\w+) = (\d+);/gm)];
  const [proto] = [name, goName ?? type.split(".").at(-1), protoName].flatMap((wanted) =>
    numbers.filter((match) => match[1].toLowerCase() === wanted.toLowerCase()),
  );
  return {
    name,
    type: qualify(type, file),
    omitsEmpty: options.includes("omitempty"),
    proto: proto && Number(proto[2]),
    markers: readMarkers(comment),
  };
}

/** Returns the values of each marker. A marker can occur several times. */
function readMarkers(comment) {
  const markers = {};
  for (const [, name, value] of comment.matchAll(/^\t?\/\/ *\+([\w:-]+)(?:=(\S*))?/gm)) {
    (markers[name] ??= []).push(value);
  }
  return markers;
}

/** Replaces the name at the end of a Go type, such as `[]metav1.Condition`, with its full name. */
function qualify(type, { text, path }) {
  return type.replace(/(?:(\w+)\.)?\b([A-Z]\w*)$/, (whole, alias, name) => {
    const imported = `\\s${alias} "k8s.io/(.*)"|(?:\\t|import )"k8s.io/(.*/${alias})"`;
    const from = alias ? new RegExp(imported).exec(text)?.slice(1).join("") : path;
    return from ? `io.k8s.${from.replaceAll("/", ".")}.${name}` : whole;
  });
}
