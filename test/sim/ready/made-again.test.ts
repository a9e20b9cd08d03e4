import { MADE_AGAIN_WAYS, playWays } from '../ways-home.ts';

playWays(MADE_AGAIN_WAYS);
