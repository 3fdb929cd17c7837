// Selects the AWS CLI of a test: importing this file puts the program that RUNBOOK_TEST_AWS names on PATH as `aws`.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

if (process.env.RUNBOOK_TEST_AWS) {
  const program = execFileSync('sh', ['-c', 'command -v "$RUNBOOK_TEST_AWS"'], { encoding: 'utf8' }).trim();
  const folder = mkdtempSync(join(tmpdir(), 'aws-cli-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  symlinkSync(program, join(folder, 'aws'));
  process.env.PATH = `${folder}:${process.env.PATH}`;
}
