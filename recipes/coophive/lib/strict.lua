-- Problems that fail a run from edition 3, and are warnings in earlier editions. Only libraries receive `handles`.

local _, handles = ...

return { report = handles.fail_from_edition_3 }
