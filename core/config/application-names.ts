import type { Config, ServiceConfig } from '../base/config/schema.ts';

const mapServices = (
  config: Config,
  change: (service: ServiceConfig, application: string) => ServiceConfig,
): Config => ({
  ...config,
  applications: Object.fromEntries(
    Object.entries(config.applications).map(([name, app]) => [
      name,
      { ...app, services: app.services.map((service) => change(service, name)) },
    ]),
  ),
});

/** A driver's events name the application. Code that scales has only the service, so the service carries that name. */
export const withApplicationNames = (config: Config): Config =>
  mapServices(config, (service, application) =>
    service.kind === 'eks' || service.kind === 'function' ? { ...service, application } : service,
  );

/** Returns the services with only the keys that muster.yaml may have, to write it as a file again. */
export const withoutApplicationNames = (config: Config): Config =>
  mapServices(config, ({ application: _, ...service }) => service);
