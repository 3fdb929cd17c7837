// The module: its primitives are declared beside the code they call.

#include "engine/base/embedded.h"
#include "modules/modules.h"
#include "modules/nomad/program.h"

namespace runbook::nomad {

// Each stands beside the code that it calls.
Function connect_function();
Function plan_function();
Function run_job_function();
Function promote_function();
Function revert_function();
Function stop_job_function();
Function job_function();
Function logs_function();
Function run_function();

}  // namespace runbook::nomad

namespace runbook {

std::span<const EmbeddedFile> nomad_files();  // generated: nomad.lua

Module nomad_module() {
  return {
      .name = "nomad",
      .summary = "Manages Nomad jobs through the HTTP API, so most job files need no CLI.",
      .functions = {nomad::plan_function(), nomad::run_job_function(), nomad::promote_function(),
                    nomad::revert_function(), nomad::stop_job_function(), nomad::job_function(),
                    nomad::logs_function(), nomad::run_function(), nomad::connect_function()},
      .lua = nomad_files().front().text,
      .tools = {nomad::program().program}};
}

}  // namespace runbook
