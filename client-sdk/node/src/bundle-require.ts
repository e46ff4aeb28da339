// gRPC is CommonJS, and requires the modules of Node.js while it loads. A bundle in ESM format has no `require`, but
// esbuild uses a global one. index.ts imports this module first, and removes the global once the rest has loaded.
import { createRequire } from 'node:module';

const isLent = !('require' in globalThis);
if (isLent) globalThis.require = createRequire(process.execPath);

export function removeGlobalRequire(): void {
  if (isLent) Reflect.deleteProperty(globalThis, 'require');
}
