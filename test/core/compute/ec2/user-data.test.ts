import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { parseUserData } from '../../../../core/compute/ec2/user-data.ts';

test.each([
  'DB=host',
  'export DB="host"',
  "export DB='host'; start",
  'export DB=host\r\n',
  'echo "DB=host" >> /etc/environment',
  'echo DB=host>>/etc/environment',
  'Environment="DB=host"',
  'docker run -d -p 80:80 -e DB=host shop',
  'docker run \\\n  --env DB=host \\\n  shop',
  'write_files:\n  - path: /etc/shop.env\n    content: |\n      DB=host',
  '# DB=old\nDB=host',
  'if ! which node; then\n  install node\nfi\n  DB=host',
  'if [ -f /a ]; then rm /a; fi\nDB=host',
  'DB=host\nif true; then\n  DB=host\nfi',
])('user data sets a variable with %j', (script) => {
  expect(parseUserData(btoa(script))).toEqual([{ name: 'DB', value: 'host' }]);
});

test.each([
  'DB=shop.$REGION.example.com',
  'DB="host or $OTHER"',
  'DB=`lookup`',
  'DB={{ds.meta_data.region}}',
  'if [ "$R" = us-east-1 ]; then\n  DB=home\nfi',
  'if [ "$R" = us-east-1 ]; then\nDB=home\nfi',
  'if a; then\n  if b; then c; fi\n  DB=home\nfi',
  'case $R in\n  us-east-1)\n    DB=home;;\nesac',
  'DB=home\ncase $R in\n  us-west-2) DB=standby;;\nesac',
  'DB=home\n[ "$R" = us-west-2 ] && DB=standby',
  '[ "$R" = us-east-1 ] && docker run -e DB=home shop',
  '[ "$R" = us-east-1 ] &&\n  DB=home',
  '[ "$R" = us-east-1 ] && \\\n  DB=home',
  'DB=home\nsed -i "s/DB=.*/DB=$(lookup)/" /etc/shop.env',
])('user data leaves the value open with %j', (script) => {
  expect(parseUserData(btoa(script))).toEqual([]);
});

test.each(['', 'a', 'not base64!', gzipSync('DB=host\n'.repeat(50)).toString('base64')])(
  'user data that is no script has no variables: %j',
  (userData) => {
    expect(parseUserData(userData)).toEqual([]);
  },
);
