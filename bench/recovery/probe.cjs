// Preloaded into the operator: answers each message with its `Usage`. Not TypeScript, whose loader would add memory and start-up time.
const { readdirSync, readFileSync } = require('node:fs');
const { monitorEventLoopDelay } = require('node:perf_hooks');

const delay = monitorEventLoopDelay({ resolution: 5 });
delay.enable();

process.on('disconnect', () => process.exit());
process.on('message', () => {
  const { user, system } = process.cpuUsage();
  const { rss, heapUsed } = process.memoryUsage();
  process.send({
    cpu: (user + system) / 1000,
    rss: rss / 2 ** 20,
    heap: heapUsed / 2 ** 20,
    read: Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))[1]) / 2 ** 20,
    handles: readdirSync('/proc/self/fd').length + process.getActiveResourcesInfo().length,
    loopDelay: delay.percentile(99) / 1e6,
  });
  delay.reset();
});
process.channel.unref();
