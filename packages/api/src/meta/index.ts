/** Names, times, addresses, quantities and schedules. */
export { bytesText, canonicalQuantity } from "./canonical-quantity.ts";
export { type CronTimes, cronTimes, zonedTimeText } from "./cron-times.ts";
export { ageOf, humanDuration } from "./duration.ts";
export { configKeyErrors, variableNameErrors } from "./formats.ts";
export { generateName, safeEncode, sliceSuffix } from "./generate-name.ts";
export { type IpFamily, ipFamilyOf, isLoopback, specialIpError } from "./ip-address.ts";
export {
  type IpAddress,
  type IpRange,
  ipText,
  parseIp,
  parseRange,
  rangeHolds,
  rangeText,
} from "./ip-range.ts";
export { isPrivateIp } from "./is-private-ip.ts";
export {
  dnsLabelError,
  dnsSubdomainError,
  pathSegmentErrors,
  qualifiedNameErrors,
} from "./names.ts";
export { resolvePercent } from "./percent.ts";
export { toMilliUnits, parseQuantity, toWholeUnits } from "./quantity.ts";
export { removeNodeCommand } from "./remove-node-command.ts";
export { parseSocketAddress, type SocketAddress } from "./socket-address.ts";
export { microTimeText, timeText } from "./time-text.ts";
export { compareVersions, preferredVersions } from "./version-order.ts";
