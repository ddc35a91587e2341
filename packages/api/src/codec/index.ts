/** Objects as JSON, YAML and protobuf. */
export { decodeBase64, isBase64 } from "./base64.ts";
export { type CheckedTree, checkFields, type FieldCheck, FieldTypeError } from "./check-fields.ts";
export {
  checkJsonBytes,
  checkManagedFieldsSize,
  checkObjectSize,
  checkTreeSize,
} from "./check-size.ts";
export { decodeProtobuf, decodeProtobufBody } from "./decode-protobuf.ts";
export { encodeMessage, envelopeHeader, fieldHeader, type ObjectType } from "./encode-protobuf.ts";
export { type FieldValidation, validateFields } from "./field-validation.ts";
export {
  compareIntegers,
  type Integer,
  isInteger,
  isNumber,
  parseInteger,
  increment,
} from "./integer.ts";
export { readJson, writeJson } from "./json.ts";
export { JsonParser, JsonSyntaxError, type WholeFloats } from "./json-parser.ts";
export { compactJson, escapeHtmlCharacters, prettyJson, sortFields } from "./json-text.ts";
export { copyTree, equalTrees, fieldOf, type Tree } from "./json-tree.ts";
export { KUBERNETES_YAML, parseKubernetesYaml, withExactStrings } from "@sagong/base/yaml";
export { layoutOf, type MessageLayout, shortName } from "./message-layout.ts";
export { messageTypeOf } from "./message-type.ts";
export { duplicateFields, parseJson } from "./parse-json.ts";
export { SharedParts } from "./shared-parts.ts";
export { isYamlTooDeep, YamlDepthCounter } from "./yaml-limits.ts";
