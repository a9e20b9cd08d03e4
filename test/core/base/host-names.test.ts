import { expect, test } from 'vitest';
import { hasLocationLabel } from '../../../core/base/host-names.ts';

test.each(['www-euw1', 'api.eu-central-1', 'api-apse2', 'apsoutheast1', 'api2-euc1', 'primary', 'api-west'])(
  '%s.example.com is the name of one location',
  (name) => expect(hasLocationLabel(`${name}.example.com`)).toBe(true),
);

test.each(['api2', 'api-1', 'apiv2', 'app1', 'media3', 'users2', 'cart-2'])(
  '%s.example.com names no location',
  (name) => expect(hasLocationLabel(`${name}.example.com`)).toBe(false),
);
