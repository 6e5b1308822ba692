/** An HTTP server that responds with the JSON it gets. Its parent gets the port. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { field } from '../../src/core/object/fields.ts';

const server = createServer(async (request, response) => response.end(JSON.stringify(await json(request))));
server.listen(0, '127.0.0.1', () => process.send?.({ port: field(server.address(), 'port') }));
process.on('disconnect', () => process.exit());
