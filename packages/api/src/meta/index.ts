/** Names, times, addresses, quantities and schedules. */
export { bytesText, canonicalQuantity } from "./canonical-quantity.js";
export { type CronTimes, cronTimes, zonedTimeText } from "./cron-times.js";
export { ageOf, humanDuration } from "./duration.js";
export { configKeyErrors, variableNameErrors } from "./formats.js";
export { generateName, safeEncode, sliceSuffix } from "./generate-name.js";
export { type IpFamily, ipFamilyOf, isLoopback, specialIpError } from "./ip-address.js";
export {
  type IpAddress,
  type IpRange,
  ipText,
  parseIp,
  parseRange,
  rangeHolds,
  rangeText,
} from "./ip-range.js";
export { isPrivateIp } from "./is-private-ip.js";
export {
  dnsLabelError,
  dnsSubdomainError,
  pathSegmentErrors,
  qualifiedNameErrors,
} from "./names.js";
export { resolvePercent } from "./percent.js";
export { toMilliUnits, parseQuantity, toWholeUnits } from "./quantity.js";
export { removeNodeCommand } from "./remove-node-command.js";
export { parseSocketAddress, type SocketAddress } from "./socket-address.js";
export { microTimeText, timeText } from "./time-text.js";
export { compareVersions, preferredVersions } from "./version-order.js";
