/**
 * Converts resource.k8s.io/v1beta1 to and from v1. In v1beta1, the properties of a device are
 * nested in `basic`, and the fields of `exactly` are directly in the request.
 */
import type {
  Device,
  DeviceRequest,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from "../../gen/resource-v1.ts";

type OldDevice = Pick<Device, "name"> & { readonly basic?: Omit<Device, "name"> };
type OldRequest = Omit<DeviceRequest, "exactly"> & Partial<NonNullable<DeviceRequest["exactly"]>>;

interface VersionConverter<T> {
  toStored(object: T): T;
  fromStored(object: T): T;
}

export const FIRST_BETA_SLICE: VersionConverter<ResourceSlice> = {
  toStored: (slice) => mapDevices(slice, ({ name, basic }: OldDevice) => ({ name, ...basic })),
  fromStored: (slice) => mapDevices(slice, ({ name, ...basic }: Device) => ({ name, basic })),
};

export const FIRST_BETA_CLAIM: VersionConverter<ResourceClaim> = {
  toStored: (claim) => ({ ...claim, spec: mapRequests(claim.spec, toV1Request) }),
  fromStored: (claim) => ({ ...claim, spec: mapRequests(claim.spec, toV1beta1Request) }),
};

export const FIRST_BETA_TEMPLATE: VersionConverter<ResourceClaimTemplate> = {
  toStored: (template) => mapTemplateSpec(template, toV1Request),
  fromStored: (template) => mapTemplateSpec(template, toV1beta1Request),
};

function mapDevices<From>(
  slice: ResourceSlice,
  change: (device: From) => OldDevice | Device,
): ResourceSlice {
  if (!slice.spec?.devices) return slice;
  // The devices have the form of the object's version.
  const devices = slice.spec.devices.map((device) => change(device as From)) as readonly Device[];
  return { ...slice, spec: { ...slice.spec, devices } };
}

type Spec = ResourceClaim["spec"];

function mapRequests<From>(
  spec: Spec,
  change: (request: From) => OldRequest | DeviceRequest,
): Spec {
  const requests = spec?.devices?.requests;
  if (!requests) return spec;
  // The requests have the form of the object's version.
  const changed = requests.map((request) => change(request as From)) as readonly DeviceRequest[];
  return { ...spec, devices: { ...spec.devices, requests: changed } };
}

function mapTemplateSpec<From>(
  template: ResourceClaimTemplate,
  change: (request: From) => OldRequest | DeviceRequest,
): ResourceClaimTemplate {
  if (!template.spec) return template;
  return {
    ...template,
    spec: { ...template.spec, spec: mapRequests(template.spec.spec, change) },
  };
}

function toV1Request({ name, firstAvailable, ...wanted }: OldRequest): DeviceRequest {
  const isExact = Object.values(wanted).some((value) => value !== undefined);
  return {
    name,
    ...(firstAvailable ? { firstAvailable } : {}),
    // Validation reports missing fields.
    ...(isExact ? { exactly: wanted as NonNullable<DeviceRequest["exactly"]> } : {}),
  };
}

function toV1beta1Request({ exactly: wanted, ...request }: DeviceRequest): OldRequest {
  return { ...request, ...wanted };
}
