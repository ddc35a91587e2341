export { type ChannelFixture, channelSuite } from "./channel-suite.ts";
export { type TestCertificate, testCertificate } from "./test-certificates.ts";
export { type TestAuthority, testAuthority, type TestNames } from "./test-authority.ts";
