export { connectCluster } from './kube-cluster.ts';
export { KubeEventRecorder } from './kube-event-recorder.ts';
export type { ClusterConfig } from './kubeconfig/cluster-config.ts';
export {
  clusterConfigOfSecret,
  type KubeconfigOptions,
  loadClusterConfig,
  loadContextNames,
} from './kubeconfig/load-kubeconfig.ts';
export { realSystem, type System } from './kubeconfig/system.ts';
export { Transport, type TransportOptions } from './transport.ts';
