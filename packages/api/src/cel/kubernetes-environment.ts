/**
 * The variables, functions and types that every expression in Kubernetes 1.36 can use
 * (k8s.io/apiserver/pkg/cel/environment/base.go). Add your own variables with `extend()`.
 */
import { type Environment, extend, NO_TYPES, type TypeProvider } from "./language/environment.ts";
import { TWO_VARIABLE_MACROS } from "./language/macros.ts";
import { opaqueType } from "./language/types.ts";
import { ADDRESSES } from "./libraries/addresses.ts";
import { LISTS } from "./libraries/lists.ts";
import { NAMED_FORMATS } from "./libraries/named-formats.ts";
import { OPTIONALS } from "./libraries/optionals.ts";
import { PATTERNS } from "./libraries/patterns.ts";
import { QUANTITIES } from "./libraries/quantities.ts";
import { SETS } from "./libraries/sets.ts";
import { KUBERNETES_FORMAT, STRINGS } from "./libraries/strings.ts";
import { URLS } from "./libraries/urls.ts";
import { VERSIONS } from "./libraries/versions.ts";
import { MAP_GROWTH } from "./standard/operators.ts";
import { STANDARD_ENVIRONMENT } from "./standard/standard-environment.ts";

const OWN = ["URL", "Quantity", "Semver", "NamedFormat"].map((name) => `kubernetes.${name}`);
/** Types that expressions can name: `type(self.address) == net.IP`. */
const NAMES: ReadonlySet<string> = new Set(["net.IP", "net.CIDR", ...OWN]);
const OWN_TYPES: TypeProvider = {
  ...NO_TYPES,
  find: (name) => (NAMES.has(name) ? opaqueType(name) : undefined),
};

const LIBRARIES = [
  {
    functions: [
      ...STRINGS,
      KUBERNETES_FORMAT,
      ...SETS,
      ...URLS,
      ...PATTERNS,
      ...ADDRESSES,
      ...NAMED_FORMATS,
    ],
  },
  { functions: [...QUANTITIES, ...VERSIONS, ...MAP_GROWTH], macros: TWO_VARIABLE_MACROS },
  OPTIONALS,
  LISTS,
  { isHomogeneous: true, types: OWN_TYPES },
];

let made: Environment | undefined;

export function kubernetesEnvironment(): Environment {
  return (made ??= LIBRARIES.reduce<Environment>(extend, STANDARD_ENVIRONMENT));
}
