import { registerHooks } from 'node:module';

// Gives the runner of talosctl a server that lives in this process.
registerHooks({
  resolve: (specifier, context, next) =>
    next(
      specifier.endsWith('/program-server.ts') && context.parentURL?.endsWith('/cluster-setup.ts')
        ? `${import.meta.dirname}/server.ts`
        : specifier,
      context,
    ),
});
