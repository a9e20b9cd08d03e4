import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Writes a self-signed certificate and its key. Returns their path without the endings `.pem` and `.key`. */
export function createCertificate(folder: string, host: string): string {
  const file = join(folder, host);
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${host}`.split(' ');
  execFileSync('openssl', [...request, '-keyout', `${file}.key`, '-out', `${file}.pem`], { stdio: 'pipe' });
  return file;
}
