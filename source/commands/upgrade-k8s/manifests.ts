import type { ManifestsPrompter } from '../../domain/upgrade-k8s/manifests-prompter.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { offerManifestsUpdate } from '../../program/upgrade-k8s/manifests.ts';
import type { PlainSession } from '../run/plain-session.ts';
import { updateFolderAfterUpgrade } from '../run/update-folder.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { createOption, isFirstOption } from '../shared/question.ts';

const createManifestsPrompter = (dialogue: Dialogue): ManifestsPrompter => ({
  print: dialogue.print,
  setActivity: (text) => dialogue.print([text]),
  async ask({ key, text, command, word, purpose, decline }) {
    const answer = await dialogue.ask({
      key,
      text: command === null ? text : [...text, command],
      typed: word === null ? null : { word, prompt: `Type ${word} to ${purpose}` },
      options: word === null ? [createOption('preview'), createOption(decline)] : [createOption(decline)],
      other: null,
      isByLabel: true,
    });
    return word === null ? isFirstOption(answer) : answer.kind === 'typed';
  },
});

/** Offers to update the manifests, and then the user's folder. */
export async function offerPlainManifestsUpdate(
  session: PlainSession,
  setup: ClusterSetup,
  after: 'Kubernetes' | 'Talos' = 'Kubernetes',
): Promise<void> {
  const { engine, opened, dialogue } = session;
  session.conclude();
  const end = await offerManifestsUpdate(
    { engine, setup, upgrade: opened.upgrade, guide: createManifestsPrompter(dialogue) },
    after,
  );
  // The update gives the nodes a new kube-proxy image, so the folder may now be out of date.
  if (end === 'updated') await updateFolderAfterUpgrade(session, setup);
}
