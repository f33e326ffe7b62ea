/** HTTP servers for the services that tests simulate. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

type Handler = (request: IncomingMessage, body: Buffer, response: ServerResponse) => void | Promise<void>;

/**
 * Creates a server that calls `handle` once it has the whole body of a request. A request whose client disconnects
 * before that is dropped, as by a real server: tests kill processes and switch machines off at any moment.
 */
export function createHttpServer(handle: Handler): Server {
  return createServer((request, response) => {
    void buffer(request).then(
      (body) => handle(request, body, response),
      () => response.destroy(),
    );
  });
}
