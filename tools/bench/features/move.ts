import { type Feature } from './comparison';

export const measureMove: Feature = () => Promise.reject(new Error('not measured yet'));
