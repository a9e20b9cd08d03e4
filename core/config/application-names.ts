import type { Config } from '../base/config/schema.ts';

/** A driver's events name the application. Code that scales has only the service, so the service carries that name. */
export const withApplicationNames = (config: Config): Config => ({
  ...config,
  applications: Object.fromEntries(
    Object.entries(config.applications).map(([application, app]) => [
      application,
      {
        ...app,
        services: app.services.map((service) =>
          service.kind === 'eks' || service.kind === 'function' ? { ...service, application } : service,
        ),
      },
    ]),
  ),
});
