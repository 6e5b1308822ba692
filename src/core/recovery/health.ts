/**
 * - `healthy` HTTP 200 with `{"status": "healthy"}`
 * - `unhealthy` any other response
 * - `unreachable` no connection, or no response in time
 * - `skipped` the pod may not be called: host network, a denied address, an undeclared port
 */
export type ProbeResult = 'healthy' | 'unhealthy' | 'unreachable' | 'skipped';
