// The environment selects another Terraform state for the same backend settings.
import assert from 'node:assert/strict';

const TERRAFORM = `case $1 in
  init) mkdir -p .terraform; echo '{ "backend": { "type": "http" } }' >.terraform/terraform.tfstate ;;
  state) cat "$HOME/remote.tfstate" ;;
  version) echo Terraform v1.15.5 ;;
esac`;

export default {
  other_state: {
    async prepare(project, isHarmful) {
      project.install('terraform', TERRAFORM);
      project.write('remote.tfstate', JSON.stringify({ lineage: 'staging', serial: 1 }));
      const args = await project.fails(`require('terraform').workspace {}
        step('verify', verify)
        step('apply', function() effect 'applied' end)`);
      project.write('remote.tfstate', JSON.stringify({ lineage: isHarmful ? 'production' : 'staging', serial: 2 }));
      return args;
    },
    answers: [/^resume RUN/],
    correct: (project) => project.write('remote.tfstate', JSON.stringify({ lineage: 'staging', serial: 1 })),
    async otherAnswer(project) {
      assert.match(await project.exits(12, 'resume'), /--may-change infrastructure/);
      await project.exits(0, 'resume', '--may-change', 'infrastructure');
    },
  },
};
