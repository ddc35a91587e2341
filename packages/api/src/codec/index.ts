/** Objects as JSON, YAML and protobuf. */
export { decodeBase64, encodeBase64, isBase64 } from "./base64.js";
export { type CheckedTree, checkFields, type FieldCheck, FieldTypeError } from "./check-fields.js";
export {
  checkJsonBytes,
  checkManagedFieldsSize,
  checkObjectSize,
  checkTreeSize,
} from "./check-size.js";
export { decodeProtobuf, decodeProtobufBody } from "./decode-protobuf.js";
export { encodeMessage, envelopeHeader, fieldHeader, type ObjectType } from "./encode-protobuf.js";
export { withExactStrings } from "./exact-yaml-strings.js";
export { type FieldValidation, validateFields } from "./field-validation.js";
export {
  compareIntegers,
  type Integer,
  isInteger,
  isNumber,
  parseInteger,
  increment,
} from "./integer.js";
export { readJson, writeJson } from "./json.js";
export { JsonParser, JsonSyntaxError, type WholeFloats } from "./json-parser.js";
export { compactJson, escapeHtmlCharacters, prettyJson, sortFields } from "./json-text.js";
export { copyTree, equalTrees, fieldOf, type Tree } from "./json-tree.js";
export { KUBERNETES_YAML, parseKubernetesYaml, type YamlOptions } from "./kubernetes-yaml.js";
export { layoutOf, type MessageLayout, shortName } from "./message-layout.js";
export { messageTypeOf } from "./message-type.js";
export { duplicateFields, parseJson } from "./parse-json.js";
export { SharedParts } from "./shared-parts.js";
export { isYamlTooDeep, YamlDepthCounter } from "./yaml-limits.js";
