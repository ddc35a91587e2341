/**
 * A small storage driver, similar to those of vendors. Volumes are folders that are published as
 * symbolic links, so the driver needs no permission to mount.
 */
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { VOLUME_ATTACHMENTS } from "@sagong/api";
import {
  ControllerCapability,
  ControllerService,
  CreateSnapshotResponse,
  CreateVolumeResponse,
  ListSnapshotsResponse,
  NodeCapability,
  type NodePublishVolumeRequest,
  NodeService,
  UsageUnit,
} from "@sagong/api/gen/grpc/csi";
import {
  RegistrationService,
  type RegistrationStatus,
} from "@sagong/api/gen/grpc/plugin-registration";
import { removeTreeSync } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { createServer, implement, RpcError, StatusCode } from "@sagong/rpc";

export interface StorageDriverOptions {
  readonly name: string;
  /** Data folder of the node agent. */
  readonly dataDir: string;
  readonly versions?: readonly string[];
  /** Capabilities of the controller service. Default: all that Sagong knows. */
  readonly capabilities?: readonly number[];
}

export interface StorageDriver {
  /** Calls in their order: `stage ID`, `publish ID`, … */
  readonly calls: string[];
  readonly published: NodePublishVolumeRequest[];
  /** Folder with a volume's data. */
  folderOf(handle: string): string;
  /** The node agent's response to the registration. */
  readonly status: () => RegistrationStatus | undefined;
  /**
   * The error that the driver returns for publish and snapshot calls. If empty, the calls succeed.
   */
  error: string;
  /** Whether new snapshots are ready at once. */
  isQuick: boolean;
  stop(): Promise<void>;
}

const { STAGE_UNSTAGE_VOLUME, EXPAND_VOLUME, GET_VOLUME_STATS } = NodeCapability;

export async function startStorageDriver(options: StorageDriverOptions): Promise<StorageDriver> {
  const { name, dataDir, versions = ["1.0.0"] } = options;
  const { capabilities = Object.values(ControllerCapability) } = options;
  const folder = join(dataDir, "plugins", name);
  const endpoint = join(folder, "csi.sock");
  mkdirSync(folder, { recursive: true });
  let status: RegistrationStatus | undefined;
  const servers = [
    createServer({
      services: [
        implementNode(name, () => driver),
        implementController(capabilities, () => driver),
      ],
    }),
    createServer({
      services: [
        implement(RegistrationService, {
          getInfo: () => ({ type: "CSIPlugin", name, endpoint, supportedVersions: versions }),
          notifyRegistrationStatus: (told) => {
            status = told;
            return {};
          },
        }),
      ],
    }),
  ];
  const driver: StorageDriver = {
    calls: [],
    published: [],
    folderOf: (handle) => join(folder, "volumes", handle),
    status: () => status,
    error: "",
    isQuick: true,
    stop: async () => {
      // Closing a server removes its socket.
      await Promise.all(servers.map((server) => server.close(0)));
    },
  };
  const paths = [endpoint, join(dataDir, "plugins_registry", `${name}-reg.sock`)];
  for (const [i, path] of paths.entries()) await servers[i]?.listen({ host: "", port: 0, path });
  return driver;
}

function implementNode(name: string, find: () => StorageDriver): ReturnType<typeof implement> {
  return implement(NodeService, {
    nodeGetInfo: () => ({
      nodeId: "id-of-node",
      maxVolumesPerNode: 3,
      accessibleTopology: { segments: [{ key: `topology.${name}/node`, value: "here" }] },
    }),
    nodeGetCapabilities: () => ({
      capabilities: [STAGE_UNSTAGE_VOLUME, EXPAND_VOLUME, GET_VOLUME_STATS].map((type) => ({
        rpc: { type },
      })),
    }),
    nodeStageVolume: ({ volumeId, stagingTargetPath }) => {
      if (!existsSync(stagingTargetPath)) throw new Error("there is no folder to stage at");
      find().calls.push(`stage ${volumeId}`);
      return {};
    },
    nodeUnstageVolume: ({ volumeId }) => {
      find().calls.push(`unstage ${volumeId}`);
      return {};
    },
    nodePublishVolume: (request) => {
      const { calls, published, error } = find();
      const { volumeId, targetPath } = request;
      const folder = find().folderOf(volumeId);
      if (error !== "") throw new RpcError(StatusCode.internal, error);
      calls.push(`publish ${volumeId}`);
      published.push(request);
      mkdirSync(folder, { recursive: true });
      if (!existsSync(dirname(targetPath))) throw new Error("there is no folder to publish in");
      if (!existsSync(targetPath)) symlinkSync(folder, targetPath);
      return {};
    },
    nodeUnpublishVolume: ({ volumeId, targetPath }) => {
      find().calls.push(`unpublish ${volumeId}`);
      rmSync(targetPath, { force: true });
      return {};
    },
    nodeExpandVolume: ({ volumeId, capacityRange }) => {
      const capacityBytes = capacityRange?.requiredBytes ?? 0;
      find().calls.push(`expand ${volumeId} to ${capacityBytes}`);
      return { capacityBytes };
    },
    nodeGetVolumeStats: () => ({
      usage: [{ available: 70, total: 100, used: 30, unit: UsageUnit.BYTES }],
    }),
  });
}

/** Implements the controller service. A snapshot is a copy of the folder. */
function implementController(
  capabilities: readonly number[],
  find: () => StorageDriver,
): ReturnType<typeof implement> {
  const snapshotOf = (snapshotId: string) => ({
    snapshotId,
    sizeBytes: 1024 ** 3,
    sourceVolumeId: "",
    creationTime: { seconds: 1_767_225_600, nanos: 0 },
    readyToUse: find().isQuick,
  });
  return implement(ControllerService, {
    controllerGetCapabilities: () => ({
      capabilities: capabilities.map((type) => ({ rpc: { type } })) as never,
    }),
    createVolume: ({ name, capacityRange, volumeContentSource, accessibilityRequirements }) => {
      const driver = find();
      const folder = driver.folderOf(name);
      const from =
        volumeContentSource?.snapshot?.snapshotId ?? volumeContentSource?.volume?.volumeId;
      driver.calls.push(`create ${name}${from === undefined ? "" : ` of ${from}`}`);
      mkdirSync(folder, { recursive: true });
      if (from !== undefined) cpSync(driver.folderOf(from), folder, { recursive: true });
      return CreateVolumeResponse.create({
        volume: {
          volumeId: name,
          capacityBytes: capacityRange?.requiredBytes ?? 0,
          volumeContext: [],
          contentSource: volumeContentSource,
          accessibleTopology: accessibilityRequirements?.requisite ?? [],
        },
      });
    },
    deleteVolume: ({ volumeId }) => {
      find().calls.push(`delete ${volumeId}`);
      removeTreeSync(find().folderOf(volumeId));
      return {};
    },
    controllerPublishVolume: ({ volumeId, nodeId }) => {
      const { calls, error } = find();
      if (error !== "") throw new RpcError(StatusCode.internal, error);
      calls.push(`attach ${volumeId} to ${nodeId}`);
      return { publishContext: [{ key: "device", value: "/dev/xvdb" }] };
    },
    controllerUnpublishVolume: ({ volumeId, nodeId }) => {
      find().calls.push(`detach ${volumeId} from ${nodeId}`);
      return {};
    },
    controllerExpandVolume: ({ volumeId, capacityRange }) => {
      const capacityBytes = capacityRange?.requiredBytes ?? 0;
      find().calls.push(`enlarge ${volumeId} to ${capacityBytes}`);
      return { capacityBytes, nodeExpansionRequired: true };
    },
    createSnapshot: ({ name, sourceVolumeId }) => {
      const driver = find();
      if (driver.error !== "") throw new RpcError(StatusCode.internal, driver.error);
      driver.calls.push(`snapshot ${sourceVolumeId}`);
      const [from, to] = [driver.folderOf(sourceVolumeId), driver.folderOf(name)];
      mkdirSync(from, { recursive: true });
      if (!existsSync(to)) cpSync(from, to, { recursive: true });
      return CreateSnapshotResponse.create({ snapshot: snapshotOf(name) });
    },
    deleteSnapshot: ({ snapshotId }) => {
      find().calls.push(`delete ${snapshotId}`);
      removeTreeSync(find().folderOf(snapshotId));
      return {};
    },
    listSnapshots: ({ snapshotId }) =>
      ListSnapshotsResponse.create({
        entries: existsSync(find().folderOf(snapshotId))
          ? [{ snapshot: snapshotOf(snapshotId) }]
          : [],
      }),
  });
}

/** Marks a volume as attached, as external-attacher does when the storage is ready. */
export async function attach(client: ObjectClient, name: string): Promise<void> {
  const status = { attached: true, attachmentMetadata: { device: "/dev/xvdb" } };
  const options = { type: "merge", subresource: "status" } as const;
  await client.patch(VOLUME_ATTACHMENTS, { name }, { status }, options);
}
