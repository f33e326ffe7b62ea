import { type Feature } from './comparison';

export const measureBackup: Feature = () => Promise.reject(new Error('not measured yet'));
