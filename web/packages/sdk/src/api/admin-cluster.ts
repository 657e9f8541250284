/** Changes to the cluster. Each call returns at once; `readCluster` reports progress. */

import type { Api } from "../api.ts";
import type { ClusterView, CreateJoinToken, JoinToken, MadeJoinToken, NodeId, WishView } from "../types.ts";

export const readCluster = (api: Api): Promise<ClusterView> => api.call("GET", "/v1/admin/cluster");

/** Moves a node's shards to the other nodes. */
export const drainNode = (api: Api, node: NodeId): Promise<WishView> => wish(api, `nodes/${node}/drain`);

export const undrainNode = (api: Api, node: NodeId): Promise<WishView> => wish(api, `nodes/${node}/undrain`);

/** Permanent: a removed node can rejoin only as a new node. */
export const removeNode = (api: Api, node: NodeId): Promise<WishView> => wish(api, `nodes/${node}/remove`);

/** Stops reporting a node that has vanished. */
export const dismissNode = (api: Api, node: NodeId): Promise<WishView> => wish(api, `nodes/${node}/dismiss`);

export const moveShard = (api: Api, shard: number, to: NodeId): Promise<WishView> =>
    wish(api, `shards/${shard}/move`, { to });

/** Enables the features of `version` on all nodes. This cannot be undone. */
export const finalizeVersion = (api: Api, version: number): Promise<WishView> => wish(api, "finalize", { version });

export const listJoinTokens = (api: Api): Promise<JoinToken[]> => api.list("/v1/admin/join-tokens");

/** `token` is returned only here. */
export const createJoinToken = (api: Api, body: CreateJoinToken): Promise<MadeJoinToken> =>
    api.call("POST", "/v1/admin/join-tokens", body);

export const dropJoinToken = (api: Api, id: string): Promise<JoinToken> =>
    api.call("POST", `/v1/admin/join-tokens/${encodeURIComponent(id)}/drop`);

const wish = (api: Api, path: string, body?: object): Promise<WishView> =>
    api.call("POST", `/v1/admin/cluster/${path}`, body);
