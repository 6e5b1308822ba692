import { asMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { type ResourceMetadata, readMetadata } from '../object/metadata.ts';
import { type FleetSpec, type FleetStatus, fleetSpec, fleetStatus } from './fleet.ts';
import { type Read, read } from './read.ts';
import { type ReleaseSpec, type ReleaseStatus, releaseSpec, releaseStatus } from './release.ts';
import { type InventorySpec, inventorySpec } from './release-inventory.ts';
import { object as objectSchema } from './schema.ts';

export interface Release {
  readonly metadata: ResourceMetadata;
  readonly spec: ReleaseSpec;
  /** Empty until a controller writes it. */
  readonly status: ReleaseStatus;
}

/** One page of an inventory. */
export interface ReleaseInventory {
  readonly metadata: ResourceMetadata;
  readonly spec: InventorySpec;
}

/** Parses a Release. Returns a problem if it doesn't match the schema, for example because it predates the CRD. */
export function readRelease(object: KubernetesObject): Read<Release> {
  const spec = read(releaseSpec, object['spec'], 'spec');
  if ('problem' in spec) return spec;
  const status = read(releaseStatus, asMap(object['status']), 'status');
  if ('problem' in status) return status;
  return { value: { metadata: readMetadata(object), spec: spec.value, status: status.value } };
}

export function readInventory(object: KubernetesObject): Read<ReleaseInventory> {
  const spec = read(inventorySpec, object['spec'], 'spec');
  return 'problem' in spec ? spec : { value: { metadata: readMetadata(object), spec: spec.value } };
}

export interface Fleet {
  readonly metadata: ResourceMetadata;
  readonly spec: FleetSpec;
  readonly status: FleetStatus;
}

/** Parses a Fleet. Returns a problem if it doesn't match the schema. */
export function readFleet(object: KubernetesObject): Read<Fleet> {
  const parts = read(fleetParts, { spec: object['spec'], status: asMap(object['status']) });
  return 'problem' in parts ? parts : { value: { metadata: readMetadata(object), ...parts.value } };
}

const fleetParts = objectSchema({ spec: fleetSpec, status: fleetStatus });
