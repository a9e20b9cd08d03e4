// A clone and a git URL are built by the script `prepare`. The archive is built already, but npm 11 warns of that script
// at each install. So `npm pack` renames it before it packs (`off`), and restores it afterwards (`on`).
import { readFileSync, writeFileSync } from 'node:fs';

const name = process.argv[2] === 'off' ? 'prepare:off' : 'prepare';
writeFileSync('package.json', readFileSync('package.json', 'utf8').replace(/"prepare(:off)?":/, `"${name}":`));
