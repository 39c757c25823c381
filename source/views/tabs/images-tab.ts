import { formatBytes } from '../../domain/base/bytes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  type ContainerImage,
  getImageName,
  groupImages,
  type ImageSortKey,
  sortImages,
} from '../../domain/tabs/containers.ts';
import { formatLocalDate, shortenHashes, unknownText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow } from '../sheet.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabChoices, TabDefinition, TabInput } from './tab.ts';

const imageColumns: readonly SheetColumn[] = [
  { title: 'IMAGE', grows: true, min: 44 },
  { title: 'SIZE', align: 'right' },
  { title: 'CONTAINERS', align: 'right', dropOrder: 1 },
  { title: 'PULLED', dropOrder: 2 },
];

/** `containers` names the part of the tab that lists the namespace's containers. */
const infoByImageNamespace = {
  cri: { of: 'Kubernetes', containers: 'pods' },
  system: { of: 'Talos', containers: 'talosContainers' },
} as const;

const sortLabels: Readonly<Record<ImageSortKey, string>> = { size: 'largest first', name: 'by name' };

function imageDetails(image: ContainerImage): readonly DetailLine[] {
  const { names, digest, bytes, labels, usedBy } = image;
  return [
    ...names.map((text, at) => ({ label: at === 0 ? 'image' : 'also', text })),
    { label: 'digest', text: digest || unknownText },
    ...(bytes === null ? [] : [{ label: 'size', text: `${formatBytes(bytes)}, compressed`, isMinor: true }]),
    ...(labels === null ? [] : [{ label: 'labels', text: labels }]),
    ...(usedBy.length === 0 ? [] : [{ label: 'used by', text: usedBy.join(', ') }]),
  ];
}

function imageRow(image: ContainerImage): SheetRow {
  const { names, digest, bytes, createdAt, usedBy } = image;
  return {
    key: digest || getImageName(image),
    cells: [
      shortenHashes(getImageName(image)),
      bytes === null ? unknownText : formatBytes(bytes),
      usedBy.length === 0 ? '' : String(usedBy.length),
      formatLocalDate(createdAt),
    ],
    text: [...names, digest].join(' '),
    details: () => imageDetails(image),
  };
}

function getSortedImages({ read, choices }: TabInput): readonly ContainerImage[] | null {
  const { namespace, sort } = choices.images;
  const listed = getLastValue(read('images', [namespace]).loaded);
  const containers = getLastValue(read(infoByImageNamespace[namespace].containers).loaded) ?? [];
  return listed && sortImages(groupImages(listed, containers), sort);
}

function summaryText(images: readonly ContainerImage[] | null, { namespace, sort }: TabChoices['images']): string {
  const { of } = infoByImageNamespace[namespace];
  if (images === null) return `images of ${of}, ${sortLabels[sort]}`;
  const total = images.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  return `${pluralize(images.length, 'image')} of ${of}, ${formatBytes(total)}, ${sortLabels[sort]}`;
}

/** This tab shows the images pulled for Kubernetes or for Talos itself, and the containers that use them. */
export const imagesTab: TabDefinition = {
  everyMs: 30_000,
  facts: [],
  readings: ({ images: { namespace } }) => [
    readingRequest('images', namespace),
    readingRequest(infoByImageNamespace[namespace].containers),
  ],
  sheet(input) {
    const { images: chosen } = input.choices;
    const sortedImages = getSortedImages(input);
    const section = {
      key: 'images',
      columns: imageColumns,
      rows: (sortedImages ?? []).map(imageRow),
      from: [getReadingRequestKey('images', chosen.namespace)],
      none: 'no images',
    };
    return { summary: summaryText(sortedImages, chosen), sections: [section], notes: [] };
  },
  json: (input) => ({
    namespace: input.choices.images.namespace,
    images:
      getSortedImages(input)?.map(({ createdAt, ...rest }) => ({
        ...rest,
        createdAt: createdAt === null ? null : new Date(createdAt).toISOString(),
      })) ?? null,
  }),
};
