// Unattended recipes end as they do with the released version, without a question.
import { runbook } from '../../support/project.mjs';
import { testUnattendedRecipes } from './unattended.mjs';

testUnattendedRecipes(runbook);
