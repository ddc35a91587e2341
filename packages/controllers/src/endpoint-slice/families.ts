/** Address families for which a service has endpoints. Pure. */
import type { Service } from "@sagong/api/gen/core-v1";
import type { IpFamily } from "@sagong/api/meta";

/** The address families of a service. Clients that support only one family use the first. */
export function familiesOf({ spec }: Service): readonly IpFamily[] {
  const families = (spec?.ipFamilies ?? []).filter(
    (family): family is IpFamily => family === "IPv4" || family === "IPv6",
  );
  return families.length > 0 ? families : ["IPv4"];
}
