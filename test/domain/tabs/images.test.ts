import { expect, it } from 'vitest';
import {
  type Container,
  getImageName,
  groupImages,
  type ImageListRow,
  sortImages,
} from '../../../source/domain/tabs/containers.ts';

const image = (name: string, digest: string, bytes: number | null): ImageListRow => ({
  ...{ name, digest, bytes, createdAt: null, labels: null },
});
const container = (name: string, from: string): Container => ({
  ...{ namespace: 'k8s.io', id: name, name, isInPod: true, image: from, pid: 1, status: 'RUNNING' },
});

const listed = [
  image('sha256:c0ffee', 'sha256:a', 5),
  image('docker.io/library/web@sha256:a', 'sha256:a', 5),
  image('docker.io/library/web:1', 'sha256:a', 5),
  image('b:1', 'sha256:b', null),
  image('c:1', '', 7),
  image('a:1', '', 7),
];
const images = groupImages(listed, [container('web', 'sha256:c0ffee'), container('x', 'gone:1')]);

it('an image is listed once, by its tag, with the containers that were made from it', () => {
  expect(images.map(({ names, usedBy }) => [names.length, names[0], ...usedBy])).toEqual([
    [3, 'docker.io/library/web:1', 'web'],
    [1, 'b:1'],
    [1, 'c:1'],
    [1, 'a:1'],
  ]);
});

it('images are sorted by size or by name', () => {
  const names = (sort: 'size' | 'name') => sortImages(images, sort).map(getImageName);
  expect(names('size')).toEqual(['a:1', 'c:1', 'docker.io/library/web:1', 'b:1']);
  expect(names('name')).toEqual(['a:1', 'b:1', 'c:1', 'docker.io/library/web:1']);
});
