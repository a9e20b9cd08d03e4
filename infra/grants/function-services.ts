import { listServicesOfKind } from '../../core/compute/rules.ts';
import { createCountDriverGrants } from './count-drivers.ts';

export const FUNCTION_SERVICE_GRANTS = createCountDriverGrants('OwnServices', (app, verb) =>
  listServicesOfKind(app, 'function').map((service) => service.function[verb]),
);
